package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.deploy.etcd.EtcdClient;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.deploy.harness.ProcessStats;
import io.quorate.etcd.Etcd;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

@Command(
        name = "tenants",
        header = "What tenants cost each other, and what an idle one costs.",
        description =
                """
                On three nodes, a quiet tenant puts 4 KiB, gets it and lists a few keys, by etcd's API.
                Turns alone alternate with turns beside a tenant that floods all nodes with puts of
                1 MiB, lists of 16 MiB, and watches of those keys. Then it compares the memory of fifty
                idle tenants with that of fifty etcd clusters, measured on five.
                """)
final class Tenants extends Scenario {

    private static final int IDLE_TENANTS = 50;
    private static final int ETCD_CLUSTERS = 5;
    private static final int TURNS_BEFORE_FLOOD = 7;
    private static final int LARGE_KEYS = 16;
    private static final ByteString LARGE = randomBytes(1 << 20);
    private static final ByteString SMALL = randomBytes(4 << 10);

    @Option(names = "--seconds", description = "Seconds of each turn.")
    int seconds = 10;

    @Option(names = "--rounds", description = "Rounds, after one that warms up.")
    int rounds = 3;

    @Option(names = "--only", description = "One part: flood or memory.")
    String only = "";

    private final LongAdder quietFailures = new LongAdder();
    private final LongAdder floodBytes = new LongAdder();
    private final LongAdder floodFailures = new LongAdder();

    private static ByteString randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(1).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    @Override
    void measure() throws IOException, InterruptedException {
        if (!only.equals("memory")) flood();
        if (!only.equals("flood")) memory();
    }

    private void flood() throws IOException, InterruptedException {
        try (Cluster cluster = patientCluster()) {
            for (String name : List.of("quiet", "loud"))
                cluster.repeatUntilDone("keyspace create --group new " + name);
            // A turn after a flood still pays for its compactions, so the best turn alone counts.
            double best = Double.MAX_VALUE;
            for (int turn = 0; turn < TURNS_BEFORE_FLOOD; turn++)
                best = Math.min(best, quietP99(cluster));
            List<Double> besides = new ArrayList<>();
            for (int round = 0; round <= rounds; round++) {
                double alone = quietP99(cluster);
                best = Math.min(best, alone);
                floodBytes.reset();
                double beside;
                try (var _ = new Flood(cluster)) {
                    beside = quietP99(cluster);
                }
                print(
                        "%s: p99 %.1f ms alone, %.1f ms beside a flood of %d MiB/s",
                        round == 0 ? "warm-up" : "round " + round,
                        alone,
                        beside,
                        (floodBytes.sum() >> 20) / seconds);
                if (round > 0) besides.add(beside);
            }
            double baseline = best;
            print(
                    "p99 beside the flood, against the best alone (%.1f ms): %s",
                    baseline, Samples.of(besides, beside -> beside / baseline).spread("%.1f"));
            print(
                    "failed calls: %d of the quiet tenant, %d of the flood",
                    quietFailures.sum(), floodFailures.sum());
        }
    }

    /**
     * The p99 of the quiet tenant's calls in one turn, in milliseconds. It calls all nodes in turn.
     */
    private double quietP99(Cluster cluster) {
        List<EtcdClient> clients =
                cluster.addresses().stream().map(at -> EtcdClient.in("quiet", at)).toList();
        clients.forEach(client -> client.range(EtcdClient.prefix("none")));
        List<Double> millis = new ArrayList<>();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (int i = 0; System.nanoTime() < endNanos; i++) {
            EtcdClient client = clients.get(i / 3 % clients.size());
            ByteString key = EtcdClient.bytes("small/" + i / 3 % 4);
            long begunNanos = System.nanoTime();
            try {
                if (i % 3 == 0) client.put(key, SMALL);
                else
                    client.range(
                            i % 3 == 1
                                    ? Etcd.RangeRequest.newBuilder().setKey(key)
                                    : EtcdClient.prefix("small/"));
            } catch (StatusRuntimeException failed) {
                quietFailures.increment();
            }
            millis.add((System.nanoTime() - begunNanos) / 1e6);
        }
        clients.forEach(EtcdClient::close);
        return Samples.of(millis, Double::doubleValue).sorted().get(millis.size() * 99 / 100);
    }

    /** At each node: four writers, two listers and two watchers, which never pause. */
    private final class Flood implements AutoCloseable {

        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final List<EtcdClient> clients;

        Flood(Cluster cluster) {
            clients = cluster.addresses().stream().map(at -> EtcdClient.in("loud", at)).toList();
            for (int key = 0; key < LARGE_KEYS; key++) put(clients.getFirst(), key);
            for (EtcdClient client : clients) {
                repeat(4, () -> put(client, ThreadLocalRandom.current().nextInt(LARGE_KEYS)));
                repeat(2, () -> client.range(EtcdClient.prefix("large/")).getSerializedSize());
                repeat(2, () -> watch(client));
            }
        }

        private int put(EtcdClient client, int key) {
            client.put(EtcdClient.bytes("large/" + key), LARGE);
            return LARGE.size();
        }

        private int watch(EtcdClient client) throws StatusException, InterruptedException {
            var all =
                    Etcd.WatchCreateRequest.newBuilder()
                            .setKey(EtcdClient.bytes("large/"))
                            .setRangeEnd(EtcdClient.bytes("large0"));
            var watch = client.watch(all);
            while (true) floodBytes.add(watch.read().getSerializedSize());
        }

        private void repeat(int callers, Callable<Integer> call) {
            for (int i = 0; i < callers; i++)
                threads.execute(() -> {
                    while (!threads.isShutdown()) {
                        try {
                            floodBytes.add(call.call());
                        } catch (Exception failed) {
                            if (!threads.isShutdown()) floodFailures.increment();
                        }
                    }
                });
        }

        @Override
        public void close() {
            threads.shutdownNow();
            clients.forEach(EtcdClient::close);
            threads.close();
        }
    }

    private void memory() throws IOException, InterruptedException {
        long ofTenants;
        try (Cluster cluster = cluster();
                KvClient client = LongTimeoutClient.of(cluster.endpoints())) {
            cluster.repeatUntilDone("keyspace create --group new t0");
            for (int i = 0; i < IDLE_TENANTS; i++) {
                if (i > 0) client.keyspaces().createInNewGroup("t" + i, KeyspaceLimits.NONE);
                touch(cluster, "t" + i);
            }
            sleep(seconds);
            ofTenants = residentBytes(cluster);
        }
        List<Cluster> etcds = new ArrayList<>();
        try {
            for (int i = 0; i < ETCD_CLUSTERS; i++) {
                etcds.add(Cluster.ofEtcd(directory(), Cluster.ALL.size(), Duration.ofSeconds(1)));
                touch(etcds.getLast(), "default");
            }
            sleep(seconds);
            long ofEtcds =
                    etcds.stream().mapToLong(Tenants::residentBytes).sum()
                            * IDLE_TENANTS
                            / ETCD_CLUSTERS;
            print(
                    "%d idle tenants: %d MiB; as many etcd clusters: %d MiB; ratio %.3f",
                    IDLE_TENANTS, ofTenants >> 20, ofEtcds >> 20, (double) ofTenants / ofEtcds);
        } finally {
            etcds.forEach(Cluster::close);
        }
    }

    /** Writes a key through each member. etcd ignores the keyspace's header. */
    private static void touch(Cluster cluster, String keyspace) {
        for (String address : cluster.addresses()) {
            try (var client = EtcdClient.in(keyspace, address)) {
                client.put(EtcdClient.bytes("key"), SMALL);
            }
        }
    }

    private static long residentBytes(Cluster cluster) {
        return cluster.pids().stream().mapToLong(ProcessStats::residentBytes).sum();
    }
}
