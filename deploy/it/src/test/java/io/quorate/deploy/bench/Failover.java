package io.quorate.deploy.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.MemberStatus;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.testkit.process.NodeProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

@Command(
        name = "failover",
        header = "The time without writes after the leader is killed or frozen, next to etcd.",
        description =
                """
                Kills the leader again and again while one client writes. The time is from the
                kill to the first acknowledged write that was begun after it. Needs etcd
                (apt-get install etcd-server).

                'quorate' is the Java client. 'etcd' and 'etcd-api', which is Quorate, get a
                client of etcd's API that gives each member a tenth of a second. With --freeze
                the Java client writes exactly once, so that it may repeat a write. A plain write
                that has reached a frozen leader waits for its whole timeout.
                """)
final class Failover extends Scenario {

    private static final Duration DEADLINE = Duration.ofMinutes(1);

    /** Its default. */
    private static final Duration ETCD_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** What the two stores do differently. */
    interface Writer extends AutoCloseable {
        /** Waits for one write, and returns whether it was acknowledged. */
        boolean put(String key, String value);

        /** The node that leads; below zero unless all members are up. */
        int leaderOfAll();

        @Override
        void close();
    }

    /** A kill, and how many nanoseconds later a write was acknowledged. */
    private record Kill(long atNanos, CompletableFuture<Long> gapNanos) {}

    @Option(names = "--kills", description = "Kills of each store's leader.")
    int kills = 10;

    @Option(
            names = "--freeze",
            description =
                    "Freeze the leader until writes succeed again. Its connections stay open and"
                            + " silent, as when its machine is lost.")
    boolean freezes;

    @Option(
            names = "--equal-timeouts",
            description = "Give Quorate etcd's election timeout of 1 s, in place of its default.")
    boolean hasEqualTimeouts;

    private volatile Optional<Kill> last = Optional.empty();
    private volatile boolean isOver;

    @Override
    void measure() throws IOException, InterruptedException {
        try (Cluster cluster =
                        Cluster.ofEtcd(directory(), Cluster.ALL.size(), ETCD_ELECTION_TIMEOUT);
                Writer writer = new EtcdTarget(cluster.addresses())) {
            measure(Store.ETCD, cluster, writer);
        }
        try (Cluster cluster = quorate();
                Writer writer = new EtcdTarget(cluster.addresses())) {
            measure(Store.ETCD_API, cluster, writer);
        }
        try (Cluster cluster = quorate();
                Writer writer = new Quorate(cluster.addresses(), freezes)) {
            measure(Store.QUORATE, cluster, writer);
        }
    }

    private Cluster quorate() throws IOException {
        if (!hasEqualTimeouts) return cluster();
        var flags = List.of("--election-timeout=" + ETCD_ELECTION_TIMEOUT.toMillis() + "ms");
        return Cluster.ofKvd(Distribution.home(), directory(), Cluster.ALL.size(), flags);
    }

    private void measure(Store store, Cluster cluster, Writer writer) throws InterruptedException {
        isOver = false;
        Thread writing = Thread.ofPlatform().start(() -> write(writer));
        List<Long> millis = new ArrayList<>();
        try {
            while (millis.size() < kills) millis.add(killOnce(cluster, writer));
        } finally {
            isOver = true;
            writing.join();
        }
        print("%s: %s ms", store, Samples.of(millis, Long::doubleValue).spread("%.0f"));
    }

    private void write(Writer writer) {
        for (long n = 0; !isOver; n++) {
            long begunNanos = System.nanoTime();
            if (!writer.put("failover", Long.toString(n))) continue;
            last.filter(kill -> begunNanos - kill.atNanos >= 0)
                    .ifPresent(kill -> kill.gapNanos.complete(System.nanoTime() - kill.atNanos));
        }
    }

    private long killOnce(Cluster cluster, Writer writer) throws InterruptedException {
        var leader = new AtomicInteger();
        cluster.node(0)
                .await(
                        DEADLINE,
                        Duration.ofMillis(50),
                        "and the others are up",
                        () -> {
                            leader.set(writer.leaderOfAll());
                            return leader.get() >= 0;
                        });
        sleep(2);
        var gapNanos =
                new CompletableFuture<Long>().orTimeout(DEADLINE.toSeconds(), TimeUnit.SECONDS);
        NodeProcess victim = cluster.node(leader.get());
        if (freezes) victim.pause();
        // The signal that freezes takes a process of its own, so the time begins after it.
        last = Optional.of(new Kill(System.nanoTime(), gapNanos));
        if (!freezes) victim.killAndWait();
        long millis = Math.round(gapNanos.join() / 1e6);
        if (freezes) victim.killAndWait();
        cluster.start(leader.get());
        return millis;
    }

    private static final class Quorate implements Writer {
        private static final long LAG_MAX = 1_000;

        private final List<String> endpoints;
        private final KvClient client;
        private final KvClient writer;

        Quorate(List<String> endpoints, boolean isExactlyOnce) {
            this.endpoints = endpoints;
            var options = RequestOptions.defaults().withTimeout(Duration.ofSeconds(10));
            this.client = KvClient.builder().endpoints(endpoints).options(options).build();
            this.writer = isExactlyOnce ? client.exactlyOnce() : client;
        }

        @Override
        public boolean put(String key, String value) {
            try {
                writer.put(Bytes.utf8(key), Bytes.utf8(value));
                return true;
            } catch (KvException failed) {
                return false;
            }
        }

        @Override
        public int leaderOfAll() {
            try {
                List<MemberStatus> all =
                        endpoints.stream().map(one -> client.statusAsync(one).join()).toList();
                double lag =
                        Samples.of(all, MemberStatus::commitIndex).max()
                                - Samples.of(all, MemberStatus::appliedIndex).min();
                if (lag > LAG_MAX) return -1;
                return all.stream()
                        .map(MemberStatus::role)
                        .toList()
                        .lastIndexOf(MemberStatus.Role.LEADER);
            } catch (CompletionException down) {
                return -1;
            }
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
