package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RangeQuery;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.testkit.process.FreePorts;
import io.quorate.testkit.process.Orphans;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Programs with etcd's Go client, which stay open through the steps and must miss nothing: a watch,
 * one through etcd's gRPC proxy, a mirror, and the holder of a lock with one that waits for it. A
 * tenant has another watch and lock, in its home. For one thread.
 */
final class GoClients implements AutoCloseable {

    private static final long WRITE_PERIOD_MILLIS = 500;

    private static final String TENANT_WATCH = "tenant's watch";

    private final BalancedCluster cluster;
    private final String name;
    private final Map<String, Process> programs = new LinkedHashMap<>();
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private int writes;
    private int checks;

    /**
     * @param name of the keys and the logs. No other instance may have had it
     */
    GoClients(BalancedCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    void start() {
        String address = cluster.network.address();
        Path proxyFiles = Distribution.freshDirectory(cluster.directory.getFileName() + "-" + name);
        String tls = "";
        String proxyTls = "";
        if (TestCertificates.isOn()) {
            Path files = TestCertificates.get().ofClients();
            String flags = " --cacert %s/ca.crt --cert %s/tls.crt --key %2$s/tls.key";
            TestCertificates.get().issueWithoutName(proxyFiles);
            tls = flags.formatted(files, files);
            proxyTls = flags.formatted(files, proxyFiles);
        }
        String user = cluster.users.ofEtcd().map(" --user "::concat).orElse("");
        String etcdctl =
                RequiredTools.find("etcdctl", "etcd-client")
                        + " --dial-timeout 2m --command-timeout 2m"
                        + user;
        String direct = etcdctl + tls + " --endpoints " + address;
        String proxy = "127.0.0.1:" + FreePorts.take();
        start(
                "proxy",
                "%s grpc-proxy start --data-dir %s%s --endpoints %s --listen-addr %s"
                        .formatted(
                                RequiredTools.find("etcd", "etcd-server"),
                                proxyFiles,
                                proxyTls,
                                address,
                                proxy));
        String watch = " watch --prefix " + name + "/key/ --rev " + put(name + "/key/0");
        start("watch", direct + watch);
        start("proxied watch", etcdctl + " --endpoints " + proxy + watch);
        start(
                "mirror",
                "%s make-mirror --prefix %s/from/ --dest-prefix %2$s/to/%s %s"
                        .formatted(direct, name, tls.replace(" --", " --dest-"), address));
        String lock = direct + " lock --ttl 600 " + name + "/lock";
        start("holder", lock);
        Eventually.holds(() -> assertEquals(1, keys("/lock/").size()));
        start("waiter", lock);
        if (ClusterUsers.hasTenant())
            startTenant(direct.replace(user, " --user " + cluster.users.ofTenant()));
        check();
        var _ =
                writer.scheduleWithFixedDelay(
                        this::write, 0, WRITE_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void startTenant(String etcdctl) {
        start(
                TENANT_WATCH,
                etcdctl
                        + " watch --prefix "
                        + name
                        + "/key/ --rev "
                        + put(tenant(), name + "/key/0"));
        start("tenant's holder", etcdctl + " lock --ttl 600 " + name + "/lock");
    }

    private KvClient tenant() {
        return cluster.client.keyspace(ClusterUsers.TENANT);
    }

    private Path log(String program) {
        return cluster.directory.resolve(name + "-" + program.replace(' ', '-') + ".log");
    }

    private void start(String program, String command) {
        try {
            Process process =
                    new ProcessBuilder(command.split(" "))
                            .redirectErrorStream(true)
                            .redirectOutput(log(program).toFile())
                            .start();
            Orphans.watch(process);
            programs.put(program, process);
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        }
    }

    private void write() {
        String key = name + "/key/" + ++writes;
        try {
            cluster.client.put(Bytes.utf8(key), Bytes.EMPTY);
            if (ClusterUsers.hasTenant()) tenant().put(Bytes.utf8(key), Bytes.EMPTY);
            acknowledged.add(key);
        } catch (KvException unknown) {
            // A watch may show it or not.
        }
    }

    private long put(String key) {
        return put(cluster.client, key);
    }

    private static long put(KvClient client, String key) {
        return Eventually.get(
                        () -> assertDoesNotThrow(() -> client.put(Bytes.utf8(key), Bytes.EMPTY)))
                .header()
                .revision();
    }

    private List<?> keys(String prefix) {
        return keys(cluster.client, prefix);
    }

    private List<?> keys(KvClient client, String prefix) {
        return assertDoesNotThrow(() -> client.range(RangeQuery.prefix(Bytes.utf8(name + prefix))))
                .kvs();
    }

    private List<String> printed(String program) {
        try {
            return Files.readAllLines(log(program));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /**
     * The mirror gets a key only now, because it ends at a put whose outcome is unknown, in etcd
     * too.
     */
    void check() {
        put(name + "/from/" + ++checks);
        Set<String> expected = new TreeSet<>(acknowledged);
        expected.add(name + "/key/0");
        Eventually.holds(() -> {
            programs.forEach((program, process) ->
                    assertTrue(
                            process.isAlive(),
                            () ->
                                    "Go's "
                                            + program
                                            + " has ended: "
                                            + printed(program).reversed().stream()
                                                    .limit(3)
                                                    .toList()));
            for (String watch : programs.keySet()) {
                if (!watch.endsWith("watch")) continue;
                List<String> seen =
                        printed(watch).stream().filter(line -> line.startsWith(name)).toList();
                List<String> missed = new ArrayList<>(expected);
                missed.removeAll(new TreeSet<>(seen));
                assertEquals(List.of(), missed, "what Go's " + watch + " has missed");
                assertEquals(
                        new TreeSet<>(seen).size(),
                        seen.size(),
                        "Go's " + watch + " repeats events");
            }
            assertEquals(checks, keys("/to/").size(), "the keys of Go's mirror");
            assertEquals(2, keys("/lock/").size(), "the places of Go's lock");
            if (ClusterUsers.hasTenant())
                assertEquals(1, keys(tenant(), "/lock/").size(), "the places of the tenant's lock");
            assertTrue(
                    printed("waiter").stream().noneMatch(line -> line.startsWith(name)),
                    "two hold Go's lock");
        });
    }

    @Override
    public void close() {
        writer.shutdownNow();
        programs.values().forEach(Process::destroyForcibly);
    }
}
