package io.quorate.deploy.bench;

import com.google.gson.Gson;

import io.quorate.deploy.harness.Distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One store of a {@link StoreComparison}: a cluster and its client, which run only in their turn.
 */
record Participant(String name, Store store, Side side) {
    /** The keyspace of {@link Store#RING}. */
    static final String RING = "ring";

    /** No store elects a leader, or closes a connection, after a pause this long. */
    static final Duration PAUSE_MAX = Duration.ofSeconds(3);

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

    /** What the command line says: a store, and for Quorate maybe another distribution. */
    record Choice(String name, Store store, Path home) {
        static Choice parse(String text) {
            int at = text.indexOf('@');
            if (at < 0) return new Choice(text, Store.named(text), Distribution.home());
            Store store = Store.named(text.substring(0, at));
            Path home = Path.of(text.substring(at + 1));
            if (!store.isQuorate())
                throw new IllegalArgumentException(store + " takes no distribution");
            if (!Files.isExecutable(home.resolve("bin/kvd")))
                throw new IllegalArgumentException(
                        home + " is not the directory of a distribution");
            return new Choice(text, store, home);
        }
    }

    static Participant start(
            Choice choice, Path directory, int members, int keys, int valueBytes, List<Load> loads)
            throws IOException {
        Store store = choice.store;
        Cluster cluster =
                switch (store) {
                    case ETCD -> Cluster.ofEtcd(directory, members, ELECTION_TIMEOUT);
                    case RHEAKV, ZOOKEEPER -> Cluster.ofRival(store, directory, members);
                    default -> startQuorate(choice, directory, members);
                };
        String words =
                "turn-client %s %s %d %d".formatted(store, cluster.endpoints(), keys, valueBytes);
        if (loads.stream().anyMatch(load -> load.isOfKubernetes() && load.isServedBy(store)))
            words += " --kubernetes=" + directory;
        Program client =
                store.isRival()
                        ? Program.bench(Rivals.java(directory), words)
                        : Program.bench(words);
        var _ = client.readLine();
        return new Participant(choice.name, store, new Side(cluster, client));
    }

    private static Cluster startQuorate(Choice choice, Path directory, int members) {
        String engine = "--engine=" + (choice.store == Store.PAXOS ? "paxos" : "raft");
        List<String> flags =
                List.of(
                        "--election-timeout=" + ELECTION_TIMEOUT.toSeconds() + "s",
                        "--heartbeat=300ms",
                        engine);
        Cluster cluster = Cluster.ofKvd(choice.home, directory, members, flags);
        if (choice.store == Store.GROUPS) {
            try (var load = new GroupLoad(cluster.endpoints())) {
                load.growTo(Store.GROUP_COUNT);
            }
        } else if (choice.store.isRing()) {
            cluster.repeatUntilDone(
                    "keyspace create " + RING + " --replication quorum --conflict lww");
        }
        return cluster;
    }

    /** Continues all its processes for one turn, and stops them again. */
    Turn take(Load load, int clients, Duration length) throws IOException {
        side.signal("CONT");
        side.load().send(load + " " + clients + " " + length.toMillis());
        Turn turn = new Gson().fromJson(side.load().readLine(), Turn.class);
        side.signal("STOP");
        return turn;
    }
}
