package io.quorate.deploy.disaster;

import io.quorate.client.Grant;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.Right;
import io.quorate.client.core.Reason;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.Polling;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts the cluster that a seed has drawn, with its sites, users and keyspaces. */
final class ClusterSetup {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String PASSWORD = "the worst day";

    private final Disaster disaster;
    private final Fleet fleet;

    ClusterSetup(Disaster disaster, Fleet fleet) {
        this.disaster = disaster;
        this.fleet = fleet;
    }

    void run() {
        startPrimarySite();
        if (disaster.standbys() > 0) addStandbySite();
        try (KvClient client = fleet.client(TIMEOUT)) {
            Polling.retry("all members have the newest version", _ -> isSettled(client));
            for (KeyspaceKind kind : disaster.keyspaces())
                ensure(() -> kind.create(client.keyspaces(), disaster.copies()));
            if (disaster.access() != Disaster.Access.NO_USERS) turnUsersOn(client);
        }
    }

    private void startPrimarySite() {
        int size = disaster.voters() + disaster.learners();
        for (int i = 1; i <= size; i++) fleet.add("n" + i);
        List<String> flags = flagsIn("east");
        flags.add("--initial-cluster=" + Fleet.members(fleet.machines()));
        if (disaster.learners() > 0) flags.add("--initial-learners=n" + size);
        for (Machine machine : fleet.machines()) {
            machine.configure(flags);
            machine.start(List.of());
        }
        fleet.machines().forEach(machine -> machine.node.awaitReady());
    }

    private List<String> flagsIn(String site) {
        List<String> flags = new ArrayList<>(List.of("--engine=" + disaster.engine()));
        if (disaster.standbys() > 0) flags.add("--site=" + site);
        return flags;
    }

    /** Starts a node that waits to be added. */
    Machine startJoining(String id, String site) {
        List<String> flags = flagsIn(site);
        flags.add("--join=" + String.join(",", fleet.endpoints()));
        Machine machine = fleet.add(id);
        machine.configure(flags);
        machine.start(List.of());
        machine.awaitStart();
        return machine;
    }

    private void addStandbySite() {
        List<String> command = new ArrayList<>(List.of("member", "add", "--learner"));
        for (int i = 1; i <= disaster.standbys(); i++)
            command.add(startJoining("w" + i, "west").member());
        Eventually.hasKnownOutcome(() -> fleet.kvctl(command));
        try (KvClient client = fleet.client(TIMEOUT)) {
            fleet.machines().forEach(machine -> machine.node.awaitReady());
            Polling.retry(
                    "the site west is recorded",
                    _ ->
                            client.standby()
                                    .status()
                                    .site("west")
                                    .filter(site -> site.members().size() == disaster.standbys())
                                    .isPresent());
        }
    }

    private boolean isSettled(KvClient client) {
        return fleet.endpoints().stream()
                .map(address -> client.statusAsync(address).exceptionally(_ -> null).join())
                .allMatch(status ->
                        status != null
                                && status.clusterVersion() >= LocalCluster.NEWEST_VERSION
                                && status.phase() == MemberStatus.Phase.SETTLED);
    }

    private void turnUsersOn(KvClient anonymous) {
        ensure(() -> anonymous.auth().enable(PASSWORD));
        fleet.signInWith(Disaster.Access.PASSWORD, PASSWORD);
        try (KvClient root = fleet.client(TIMEOUT)) {
            if (disaster.access() == Disaster.Access.API_KEY) {
                Polling.retry(
                        "root has a key",
                        attempt -> {
                            String key = root.users().createKey("root", "key" + attempt).secret();
                            fleet.signInWith(Disaster.Access.API_KEY, key);
                            return true;
                        });
            }
            // Without a certificate, a node can join only while anonymous has some right.
            ensure(() -> root.roles().add("joiner"));
            ensure(() -> root.roles().grant("joiner", List.of(Grant.of(Right.LEASE))));
            ensure(() -> root.users().grantRole("anonymous", "joiner"));
            ensure(() -> root.users().revokeRole("anonymous", "unrestricted"));
        }
    }

    /** Repeats a change until it is done, or is refused because an earlier attempt was. */
    private static void ensure(Runnable change) {
        List<Reason> doneBefore =
                List.of(Reason.KEYSPACE_EXISTS, Reason.ACCOUNT_EXISTS, Reason.ACCOUNT_NOT_FOUND);
        Polling.retry(
                "the cluster is set up",
                _ -> {
                    try {
                        change.run();
                    } catch (KvException failed) {
                        // Users stay off while a member is slow to answer.
                        if (failed.reason() == Reason.UNFIT_CHANGE) return false;
                        if (!doneBefore.contains(failed.reason())) throw failed;
                    }
                    return true;
                });
    }
}
