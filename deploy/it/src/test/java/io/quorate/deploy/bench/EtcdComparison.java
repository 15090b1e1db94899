package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import com.google.gson.GsonBuilder;

import io.quorate.deploy.bench.StoreRound.Store;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

@Command(
        name = "compare-etcd",
        header = "Throughput, latency and failover time, next to etcd.",
        description =
                """
        The stores take turns, each round with new processes and empty data. A round
        puts every key once. Then it measures puts of 256 bytes by 256 clients,
        linearizable gets by 256 clients, and puts by one client. Both stores get the
        same closed loop over the same gRPC settings, at their leader. After the
        rounds the leader is killed again and again, while one client writes: the time
        is from the kill to the first acknowledged write that was begun after it.
        Needs etcd (apt-get install etcd-server).
        """)
final class EtcdComparison extends Scenario {

    @Option(names = "--rounds", description = "Rounds of each store.")
    int rounds = 3;

    @Option(
            names = "--warmup",
            converter = Bench.FromZero.class,
            description = "Seconds before each measurement; at least 10 to publish.")
    int warmup = 12;

    @Option(names = "--seconds", description = "Seconds of each measurement.")
    int seconds = 10;

    @Option(
            names = "--kills",
            converter = Bench.FromZero.class,
            description = "Kills of the leader; 0 leaves failover out.")
    int kills = 10;

    @Option(names = "--keys", description = "How many keys.")
    int keys = 100_000;

    @Option(
            names = "--etcd-api",
            description = "Quorate gets the load through etcd's API too, and both serve pages.")
    boolean etcdApi;

    @Option(names = "--json", description = "Where the results go.")
    Path json = Distribution.home().resolveSibling("compare-etcd.json");

    @Option(names = "--only", description = "One store alone, without ratios.")
    List<Store> stores = List.of(Store.values());

    private final Map<Store, Map<String, Object>> results = new EnumMap<>(Store.class);
    private final Map<String, Double> ratios = new LinkedHashMap<>();

    @Override
    void measure() throws IOException, InterruptedException {
        check(
                !stores.contains(Store.etcd)
                        || SystemCommands.succeeds(List.of("etcd", "--version")),
                "no etcd; run: apt-get install etcd-server");
        Map<Store, List<Phase>> phases = new EnumMap<>(Store.class);
        for (int round = 1; round <= rounds; round++) {
            for (Store store : stores) {
                System.err.printf("round %d of %d: %s%n", round, rounds, store);
                try (Cluster cluster = start(store)) {
                    var load =
                            Program.bench(
                                    "store-round %s %s %d %d %d %b"
                                            .formatted(
                                                    store,
                                                    cluster.endpoints(),
                                                    keys,
                                                    warmup,
                                                    seconds,
                                                    etcdApi));
                    phases.computeIfAbsent(store, _ -> new ArrayList<>())
                            .addAll(load.awaitPhases());
                }
            }
        }
        Map<Store, List<Long>> failovers = new EnumMap<>(Store.class);
        for (Store store : kills > 0 ? stores : List.<Store>of()) {
            System.err.printf("failover, %d kills: %s%n", kills, store);
            try (Cluster cluster = start(store)) {
                failovers.put(store, new Failover().measure(store, cluster, kills));
            }
        }
        printRow("", stores.stream().map(Store::name).toList(), "");
        reportLoad("load", "first put of each key", phases);
        reportLoad("put_256", "put, 256 clients", phases);
        reportLoad("get_256", "get, 256 clients", phases);
        reportLoad("put_1", "put, 1 client", phases);
        if (etcdApi) reportLoad("page_1", "page of 500, 1 client", phases);
        if (kills > 0) reportFailover(failovers);
        writeJson();
    }

    private Cluster start(Store store) throws IOException, InterruptedException {
        Cluster cluster = store == Store.etcd ? Cluster.ofEtcd(directory()) : cluster();
        sleep(2); // Elections are over.
        return cluster;
    }

    private void reportLoad(String load, String title, Map<Store, List<Phase>> phases) {
        List<String> cells = new ArrayList<>();
        List<Double> rates = new ArrayList<>();
        phases.forEach(
                (store, all) -> {
                    List<Phase> its = Phase.named(load, all);
                    double rate = Samples.of(its, Phase::perSecond).median();
                    double p50 = Samples.of(its, Phase::p50).median();
                    double p99 = Samples.of(its, Phase::p99).median();
                    long errors = Phase.errorsOf(its);
                    List<Double> each = its.stream().map(Phase::perSecond).toList();
                    keep(
                            store,
                            load,
                            Map.of(
                                    "per_second",
                                    rate,
                                    "p50_ms",
                                    p50,
                                    "p99_ms",
                                    p99,
                                    "errors",
                                    errors,
                                    "rounds",
                                    each));
                    cells.add(
                            "%.0f/s (p50 %.3f, p99 %.3f ms, %d errors)"
                                    .formatted(rate, p50, p99, errors));
                    rates.add(rate);
                });
        if (!load.equals("load")) printRow(title, cells, ratio(load, rates));
    }

    private void reportFailover(Map<Store, List<Long>> failovers) {
        List<String> cells = new ArrayList<>();
        List<Double> medians = new ArrayList<>();
        failovers.forEach(
                (store, all) -> {
                    var millis = Samples.of(all, Long::doubleValue);
                    keep(
                            store,
                            "failover",
                            Map.of(
                                    "load",
                                    "failover",
                                    "kills",
                                    kills,
                                    "median_ms",
                                    millis.median(),
                                    "min_ms",
                                    millis.min(),
                                    "max_ms",
                                    millis.max(),
                                    "all_ms",
                                    all));
                    cells.add(
                            "%.0f ms (%.0f to %.0f, %d kills)"
                                    .formatted(millis.median(), millis.min(), millis.max(), kills));
                    medians.add(millis.median());
                });
        printRow("leader killed to next put", cells, ratio("failover", medians.reversed()));
    }

    private void keep(Store store, String load, Map<String, Object> figures) {
        results.computeIfAbsent(store, _ -> new TreeMap<>()).put(load, new TreeMap<>(figures));
    }

    /** Keeps the ratio of two figures, and returns its cell. A store alone has none. */
    private String ratio(String load, List<Double> figures) {
        if (figures.size() < 2) return "";
        ratios.put(load, figures.getFirst() / figures.getLast());
        return "%.2fx".formatted(ratios.get(load));
    }

    private static void printRow(String title, List<String> cells, String ratio) {
        String padded = cells.stream().map("%-48s  "::formatted).collect(joining());
        System.out.println("%-27s%s%s".formatted(title, padded, ratio).stripTrailing());
    }

    private void writeJson() throws IOException {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("date", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
        all.put("cores", Runtime.getRuntime().availableProcessors());
        all.put("warmup_seconds", warmup);
        all.put("measured_seconds", seconds);
        results.forEach((store, its) -> all.put(store.name(), its));
        if (!ratios.isEmpty()) all.put("ratios", ratios);
        Files.createDirectories(json.toAbsolutePath().getParent());
        Files.writeString(json, new GsonBuilder().setPrettyPrinting().create().toJson(all) + "\n");
        System.out.println("results: " + json);
    }
}
