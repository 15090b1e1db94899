package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.KvException;
import io.quorate.client.core.Reason;
import io.quorate.deploy.chaos.SmallDisk;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.RunsAlone;
import io.quorate.deploy.harness.WithTls;
import io.quorate.simulation.TimeBudget;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * Every kind of keyspace survives what operators do. docs/internals/testing.md has the properties.
 *
 * <p>A switchover has seven members or more, which take the whole machine. Beside other tests they
 * lose their leaders for seconds, and calls fail for causes that no step explains.
 */
@WithTls
@RunsAlone
class OperationsIT {

    private static final long FIRST_SEED = Long.getLong("quorate.seed", 1);
    private static final int SEEDS = Integer.getInteger("operations.seeds", 1);
    private static final Optional<Integer> STEPS =
            Optional.ofNullable(Integer.getInteger("operations.steps"));
    private static final String LIST = System.getProperty("operations.list", "");

    /** The reasons that are true whenever a member is away, or the machine stalls. */
    private static final Set<Reason> ALWAYS_POSSIBLE =
            EnumSet.of(
                    Reason.CONNECTION_LOST,
                    Reason.DEADLINE_PASSED,
                    Reason.OUTCOME_UNKNOWN,
                    Reason.NO_LEADER,
                    Reason.NOT_CONFIRMED,
                    Reason.TOO_FEW_REPLICAS);

    private static final Map<Procedure, CallStats> TOTALS = new EnumMap<>(Procedure.class);

    /** JUnit asks for each seed only after the one before has run. */
    static LongStream seeds() {
        var budget = TimeBudget.start();
        return LongStream.iterate(FIRST_SEED, _ -> budget.allowsAnother(SEEDS), seed -> seed + 1);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void everyKindOfKeyspaceSurvivesEveryStep(long seed) {
        RequiredTools.require(SmallDisk.isPossible(), "a disk for each member");
        // Neighbouring seeds of Random begin alike.
        var random = new Random(new SplittableRandom(seed).nextLong());
        List<Procedure> steps =
                LIST.isEmpty()
                        ? STEPS.map(count -> Procedure.draw(random, count))
                                .orElse(Procedure.OF_EVERY_BUILD)
                        : Arrays.stream(LIST.split(",", -1)).map(Procedure::named).toList();
        var access =
                seed % 2 == 1 ? BalancerNetwork.Access.BALANCER_ONLY : BalancerNetwork.Access.OPEN;
        System.out.printf("-Dquorate.seed=%d: %s, %s%n", seed, access, steps);

        try (var cluster = new BalancedCluster("operations-" + seed, access)) {
            Operator.setUp(cluster);
            try (var load =
                            new ClientLoad(
                                    cluster.network.address(),
                                    cluster.users::app,
                                    KeyspaceKind.operated(),
                                    seed);
                    var checks = new StepChecks(cluster, load)) {
                if (OperatedMember.isThisBuild()) load.beginTxns();
                load.awaitService();
                load.resetStats();
                var operator = new Operator(cluster, load, checks, random);
                Optional<GoClients> go = Optional.empty();
                Optional<JavaElection> election = Optional.empty();
                for (int i = 0; i < steps.size(); i++) {
                    Procedure step = steps.get(i);
                    String name = "seed %d, step %d, %s".formatted(seed, i + 1, step);
                    try {
                        if (step.restartsPrograms()) {
                            go.ifPresent(GoClients::close);
                            go = Optional.empty();
                            election.ifPresent(JavaElection::close);
                            election = Optional.empty();
                        } else if (go.isEmpty() && OperatedMember.isThisBuild()) {
                            go = Optional.of(new GoClients(cluster, "go" + i));
                            go.get().start();
                            election =
                                    Optional.of(
                                            new JavaElection(
                                                    cluster.network.address(), "java" + i));
                        }
                        run(name, step, operator, load, checks);
                        go.ifPresent(GoClients::check);
                        election.ifPresent(JavaElection::check);
                    } catch (AssertionError | RuntimeException failed) {
                        go.ifPresent(GoClients::close);
                        election.ifPresent(JavaElection::close);
                        load.stats().failures().forEach(it -> System.out.println("  " + it));
                        throw new AssertionError(name + ": " + failed.getMessage(), failed);
                    }
                }
                go.ifPresent(GoClients::close);
                election.ifPresent(JavaElection::close);
            }
        }
    }

    private static void run(
            String name, Procedure step, Operator operator, ClientLoad load, StepChecks checks) {
        System.out.println(name);
        long begun = System.nanoTime();
        step.procedure.accept(operator);
        checks.all();
        CallStats tally = load.resetStats();
        TOTALS.computeIfAbsent(step, _ -> new CallStats()).add(tally);
        System.out.printf("  %.0f s, failed calls: %s%n", (System.nanoTime() - begun) / 1e9, tally);
        tally.failures().forEach(failure -> System.out.println("  " + failure));
        assertTrueReasons(step, tally);
        assertRingsAreAsAvailable(tally);
    }

    private static void assertTrueReasons(Procedure step, CallStats tally) {
        for (KvException why : tally.txnFailures()) {
            // A group that has no leader for three seconds does not vote in time.
            boolean isTrue =
                    ALWAYS_POSSIBLE.contains(why.reason())
                            || why.reason() == Reason.TXN_ABORTED
                            || step.reasons.contains(why.reason());
            assertTrue(isTrue, () -> "a transaction failed for a cause that was not there. " + why);
        }
        for (CallStats.Failure failure : tally.failures()) {
            Reason reason = failure.why().reason();
            assertTrue(
                    ALWAYS_POSSIBLE.contains(reason) || step.reasons.contains(reason),
                    () -> "a call failed for a cause that was not there. " + failure);
        }
    }

    /** No ring has more failed calls than the consensus keyspace that was hit hardest. */
    private static void assertRingsAreAsAvailable(CallStats tally) {
        long allowed = 0;
        for (KeyspaceKind kind : KeyspaceKind.values()) {
            if (!kind.isRing()) allowed = Math.max(allowed, tally.failedWithoutExcuse(kind));
        }
        for (KeyspaceKind kind : KeyspaceKind.values()) {
            assertTrue(
                    tally.failedWithoutExcuse(kind) <= allowed,
                    () ->
                            "a ring is less available than consensus: "
                                    + tally
                                    + " "
                                    + tally.failures());
        }
    }

    @AfterAll
    static void printTotals() {
        System.out.println("Failed calls, of all calls:");
        TOTALS.forEach((step, tally) -> System.out.printf("%-16s %s%n", step, tally));
    }
}
