package io.quorate.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;

import io.quorate.adapter.offender.NamesPaxos;
import io.quorate.adapter.offender.NamesRaft;
import io.quorate.adapter.offender.SeesAnotherAdapter;
import io.quorate.adapter.offender.SeesBoot;
import io.quorate.adapter.offender.SeesTheApi;
import io.quorate.adapter.offender.SeesTheWire;
import io.quorate.core.command.offender.SeesTheState;
import io.quorate.core.offender.Indeterminate;
import io.quorate.core.offender.OffenderManager;
import io.quorate.core.offender.SeesAdapter;
import io.quorate.core.offender.SeesReplica;
import io.quorate.core.paxos.offender.ReadsCommands;
import io.quorate.core.paxos.offender.SeesAnotherProtocol;
import io.quorate.core.store.offender.SeesCommands;
import io.quorate.replica.offender.NamesAnEngine;
import io.quorate.replica.offender.SeesBootFromReplica;
import io.quorate.transport.offender.SeesAnAdapter;
import io.quorate.transport.offender.SeesTheServers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The import rules of ARCHITECTURE.md, and the rules of determinism. */
final class ArchitectureRules {

    private static final String CORE = "io.quorate.core..";
    private static final String REPLICA = "io.quorate.replica..";
    private static final String ADAPTER = "io.quorate.adapter..";
    private static final String BOOT = "io.quorate.boot..";
    private static final String PAXOS = "io.quorate.core.paxos..";
    private static final String RAFT = "io.quorate.core.raft..";
    private static final String[] WIRE = {
        "io.quorate.v1..",
        "io.quorate.peer.v1..",
        "io.quorate.etcd..",
        "com.google.protobuf..",
        "io.grpc.."
    };

    /** The packages that speak to clients and peers, lowest first. */
    private static final String[] NETWORK = {
        "transport..",
        "peer",
        "peer.raft..",
        "peer.paxos..",
        "peer.codec..",
        "call",
        "call.memory..",
        "auth.audit..",
        "auth.limit..",
        "auth.oidc..",
        "auth",
        "api.forward..",
        "api",
        "api.group..",
        "api.partition..",
        "api.kv..",
        "api.lease..",
        "api.lock..",
        "api.watch..",
        "api.ring..",
        "api.users..",
        "api.admin..",
        "api.etcd..",
        "api.http..",
        "api.console..",
        "api.inspect..",
        "api.grpc.."
    };

    private static final String[] NETWORK_PACKAGES =
            Stream.of(NETWORK).map("io.quorate."::concat).toArray(String[]::new);

    private ArchitectureRules() {}

    static Stream<ArchitectureRule> all() {
        return Stream.of(
                ArchitectureRule.of(
                        "core knows no other layer",
                        noClasses()
                                .that()
                                .resideInAPackage(CORE)
                                .should()
                                .dependOnClassesThat()
                                .resideInAnyPackage(REPLICA, ADAPTER, BOOT),
                        SeesReplica.class,
                        SeesAdapter.class),
                ArchitectureRule.of(
                        "replica knows neither adapters nor boot",
                        noClasses()
                                .that()
                                .resideInAPackage(REPLICA)
                                .should()
                                .dependOnClassesThat()
                                .resideInAnyPackage(ADAPTER, BOOT),
                        SeesBootFromReplica.class),
                ArchitectureRule.of(
                        "core and replica are deterministic and know no library",
                        classes()
                                .that()
                                .resideInAnyPackage(CORE, REPLICA)
                                .should(new DeterminismCondition()),
                        Indeterminate.class.getDeclaredClasses()),
                ArchitectureRule.of(
                        "adapters do not know boot",
                        noClasses()
                                .that()
                                .resideInAPackage(ADAPTER)
                                .should()
                                .dependOnClassesThat()
                                .resideInAPackage(BOOT),
                        SeesBoot.class),
                ArchitectureRule.of(
                        "adapters do not know one another, but all may use TLS",
                        slices().matching("io.quorate.adapter.(*)..")
                                .should()
                                .notDependOnEachOther()
                                .ignoreDependency(
                                        DescribedPredicate.alwaysTrue(),
                                        JavaClass.Predicates.resideInAPackage(
                                                "io.quorate.adapter.tls")),
                        SeesAnotherAdapter.class),
                ArchitectureRule.of(
                        "protocols do not know one another",
                        slices().matching("io.quorate.core.(raft|paxos|dynamo|swim|state)..")
                                .should()
                                .notDependOnEachOther(),
                        SeesAnotherProtocol.class),
                ArchitectureRule.of(
                        "protocols know neither commands nor the store",
                        noClasses()
                                .that()
                                .resideInAPackage("io.quorate.core.(raft|paxos|dynamo|swim)..")
                                .should()
                                .dependOnClassesThat()
                                .resideInAnyPackage(
                                        "io.quorate.core.command..", "io.quorate.core.store.."),
                        ReadsCommands.class),
                ArchitectureRule.of(
                        "store, access, commands, directory and state each know only those before",
                        inOrder(
                                "io.quorate.core.",
                                "store..",
                                "access..",
                                "command..",
                                "directory..",
                                "state.."),
                        SeesCommands.class,
                        SeesTheState.class),
                ArchitectureRule.of(
                        "only the network packages see the wire",
                        noClasses()
                                .that()
                                .resideOutsideOfPackages(NETWORK_PACKAGES)
                                .should()
                                .dependOnClassesThat()
                                .resideInAnyPackage(WIRE),
                        SeesTheWire.class),
                ArchitectureRule.of(
                        "the network packages each know only those before",
                        inOrder("io.quorate.", NETWORK),
                        SeesTheServers.class),
                ArchitectureRule.of(
                        "core, replica and adapters know no network package",
                        noClasses()
                                .that()
                                .resideInAnyPackage(CORE, REPLICA, ADAPTER)
                                .should()
                                .dependOnClassesThat()
                                .resideInAnyPackage(NETWORK_PACKAGES),
                        SeesTheApi.class),
                ArchitectureRule.of(
                        "the network packages know neither boot nor an adapter but TLS",
                        noClasses()
                                .that()
                                .resideInAnyPackage(NETWORK_PACKAGES)
                                .should()
                                .dependOnClassesThat(
                                        JavaClass.Predicates.resideInAnyPackage(ADAPTER, BOOT)
                                                .and(
                                                        JavaClass.Predicates.resideOutsideOfPackage(
                                                                "io.quorate.adapter.tls"))),
                        SeesAnAdapter.class),
                ArchitectureRule.of(
                        "only core.raft, its translation and boot name core.raft",
                        noClasses()
                                .that()
                                .resideOutsideOfPackages(RAFT, "io.quorate.peer.raft..", BOOT)
                                .should()
                                .dependOnClassesThat()
                                .resideInAPackage(RAFT),
                        NamesRaft.class,
                        NamesAnEngine.class),
                ArchitectureRule.of(
                        "only core.paxos, its translation and boot name core.paxos",
                        noClasses()
                                .that()
                                .resideOutsideOfPackages(PAXOS, "io.quorate.peer.paxos..", BOOT)
                                .should()
                                .dependOnClassesThat()
                                .resideInAPackage(PAXOS),
                        NamesPaxos.class),
                ArchitectureRule.of(
                        "a class is named for what it is",
                        noClasses()
                                .should()
                                .haveSimpleNameEndingWith("Impl")
                                .orShould()
                                .haveSimpleNameEndingWith("Manager")
                                .orShould()
                                .haveSimpleNameEndingWith("Helper")
                                .orShould()
                                .haveSimpleNameEndingWith("Util")
                                .orShould()
                                .haveSimpleNameEndingWith("Utils"),
                        OffenderManager.class));
    }

    /** No package depends on one that is named after it, so they form no cycle. */
    private static ArchRule inOrder(String prefix, String... names) {
        String[] packages = Stream.of(names).map(prefix::concat).toArray(String[]::new);
        List<ArchRule> rules = new ArrayList<>();
        for (int next = 1; next < packages.length; next++) {
            String[] later = Arrays.copyOfRange(packages, next, packages.length);
            rules.add(
                    noClasses()
                            .that()
                            .resideInAPackage(packages[next - 1])
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage(later));
        }
        return CompositeArchRule.of(rules);
    }
}
