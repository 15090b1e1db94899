package io.quorate.deploy.bench;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.testkit.process.NodeProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

@Command(
        name = "standby",
        header = "What a distant standby site costs, and the pause of a switchover.",
        description =
                """
                Runs three voters in one network namespace and the standbys in another, while
                a client puts new keys at a fixed rate. Counts the bytes between them with one
                standby and with three. Then the link takes turns with and without its delay.
                Last come switchovers, after which every key is read back. Needs root, and
                Debian's vde-switch and vde-wirefilter.
                """)
final class StandbyScenario extends Scenario {
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    private static final List<String> KEYSPACES = List.of("default", "own-group");
    private static final int SWITCHOVERS = 4;

    @Option(names = "--rate", description = "Puts a second.")
    int rate = 200;

    @Option(names = "--value-bytes", description = "The size of a value.")
    int valueBytes = 1024;

    @Option(names = "--round-trip", description = "Milliseconds between the sites, there and back.")
    int roundTrip = 80;

    @Option(names = "--warmup", description = "Seconds of load before latencies are measured.")
    int warmup = 60;

    @Option(names = "--rounds", description = "Turns with the delay, and as many without.")
    int rounds = 8;

    @Option(names = "--seconds", description = "Seconds of a turn.")
    int seconds = 5;

    private final List<String> endpoints = new ArrayList<>();
    private final AtomicLong keys = new AtomicLong();

    /** The puts of some time, and the greatest lag that was shown meanwhile. */
    private record Period(List<Double> millis, double lagSeconds) {}

    @Override
    void measure() throws IOException, InterruptedException {
        var networks = new DistantNetworks(directory());
        networks.setRoundTrip(roundTrip);
        String first =
                IntStream.range(0, 3)
                        .mapToObj(i -> member(networks.east, i))
                        .collect(Collectors.joining(","));
        List<NodeProcess> voters = new ArrayList<>();
        for (int i = 0; i < 3; i++)
            voters.add(start(networks.east, i, "--site=east --initial-cluster=" + first));
        voters.forEach(voter -> voter.awaitReady(DEADLINE));
        List<String> east = List.copyOf(endpoints);
        var options = RequestOptions.defaults().withTimeout(DEADLINE);
        try (var client = KvClient.builder().endpoints(east).options(options).build()) {
            voters.getFirst()
                    .await(
                            DEADLINE,
                            "has groups",
                            () -> kvctl("keyspace create own-group --group new"));
            addStandby(networks, 3);
            double one = bytesPerPut(networks, client);
            addStandby(networks, 4);
            addStandby(networks, 5);
            double three = bytesPerPut(networks, client);
            print(
                    "bytes between the sites for each put: %.0f with one standby,"
                            + " %.0f with three, ratio %.2f",
                    one, three, three / one);
            compareDelays(networks, client);
            switchOver(client);
        }
    }

    private static String member(DistantNetworks.Side side, int number) {
        return "n%d=%s:%d".formatted(number, side.address, 7201 + number);
    }

    private NodeProcess start(DistantNetworks.Side side, int number, String flags)
            throws IOException {
        Path directory = directory();
        String host = side.address + ":";
        endpoints.add(host + (7101 + number));
        var node = new NodeProcess("n" + number, host + (7301 + number), directory.resolve("log"));
        node.start(
                side.command(
                        ("%s --id=n%d --data-dir=%s --client-listen=%s"
                                        + " --peer-listen=%s --http-listen=%s %s")
                                .formatted(
                                        Distribution.program("kvd"),
                                        number,
                                        directory.resolve("data"),
                                        endpoints.getLast(),
                                        host + (7201 + number),
                                        host + (7301 + number),
                                        flags)));
        return node;
    }

    private void addStandby(DistantNetworks networks, int number) throws IOException {
        NodeProcess node =
                start(networks.west, number, "--site=west --join=" + endpoints.getFirst());
        check(
                kvctl("member add --learner " + member(networks.west, number)),
                "cannot add a standby");
        node.awaitReady(DEADLINE);
    }

    private boolean kvctl(String words) {
        String command =
                "%s --endpoints=%s --timeout=1m %s"
                        .formatted(Distribution.program("kvctl"), endpoints.getFirst(), words);
        return SystemCommands.succeeds(List.of(command.split(" ")));
    }

    private double bytesPerPut(DistantNetworks networks, KvClient client) {
        load(client, seconds);
        long before = networks.bytes();
        int puts = load(client, 2 * seconds).millis.size();
        return (networks.bytes() - before) / (double) puts;
    }

    private void compareDelays(DistantNetworks networks, KvClient client) throws IOException {
        load(client, warmup);
        List<Period> near = new ArrayList<>();
        List<Period> far = new ArrayList<>();
        for (int turn = 0; turn < 2 * rounds; turn++) {
            boolean isFar = turn % 2 == 1;
            networks.setRoundTrip(isFar ? roundTrip : 0);
            load(client, 1);
            (isFar ? far : near).add(load(client, seconds));
        }
        double without = report("without the delay", near);
        double with = report(roundTrip + " ms apart", far);
        print("p99 with the delay is %.0f percent of that without", 100 * with / without);
    }

    /** Returns the p99. */
    private static double report(String name, List<Period> periods) {
        Samples all =
                Samples.of(periods.stream().flatMap(it -> it.millis.stream()).toList(), it -> it);
        double p99 = all.sorted().get(all.sorted().size() * 99 / 100);
        print(
                "%s: %d puts, median %.2f ms, p99 %.2f ms; lag at most %.2f s",
                name,
                all.sorted().size(),
                all.middle(),
                p99,
                Samples.of(periods, Period::lagSeconds).max());
        return p99;
    }

    private void switchOver(KvClient client) {
        for (int i = 0; i < SWITCHOVERS; i++) {
            String site = i % 2 == 0 ? "west" : "east";
            var done =
                    CompletableFuture.runAsync(
                            () -> client.standby().switchOver(site),
                            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
            double slowest = Collections.max(load(client, seconds + 2).millis);
            done.join();
            check(!client.standby().status().isSwitchingOver(), "the switchover has not ended");
            print("switchover to %s: the slowest put took %.0f ms", site, slowest);
        }
        long found =
                LongStream.rangeClosed(1, keys.get())
                        .filter(number -> isStored(client, number))
                        .count();
        print("%d of %d acknowledged keys are there", found, keys.get());
        check(found == keys.get(), "keys are lost");
    }

    private boolean isStored(KvClient client, long number) {
        return client.keyspace(keyspace(number))
                .get(key(number))
                .kv()
                .filter(kv -> kv.value().equals(value(number)))
                .isPresent();
    }

    private static String keyspace(long number) {
        return KEYSPACES.get((int) (number % KEYSPACES.size()));
    }

    private static Bytes key(long number) {
        return Bytes.utf8("key/" + number);
    }

    private Bytes value(long number) {
        return Bytes.utf8((number + "v".repeat(valueBytes)).substring(0, valueBytes));
    }

    /** Sends each put when it is due, whatever has become of the others. All must succeed. */
    private Period load(KvClient client, int duration) {
        KvClient once = client.exactlyOnce();
        List<CompletableFuture<Double>> puts = new ArrayList<>();
        List<CompletableFuture<Double>> lags = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (int i = 0; i < rate * duration; i++) {
            LockSupport.parkNanos(startNanos + i * 1_000_000_000L / rate - System.nanoTime());
            long number = keys.incrementAndGet();
            long sentNanos = System.nanoTime();
            puts.add(
                    once.keyspace(keyspace(number))
                            .putAsync(key(number), value(number))
                            .thenApply(_ -> (System.nanoTime() - sentNanos) / 1e6));
            if (i % (rate / 3 + 1) == 0)
                lags.add(
                        CompletableFuture.supplyAsync(
                                () -> lagSeconds(client), Thread.ofVirtual()::start));
        }
        return new Period(
                puts.stream().map(CompletableFuture::join).toList(),
                Samples.of(lags, CompletableFuture::join).max());
    }

    private static double lagSeconds(KvClient client) {
        return client.standby().status().sites().stream()
                .filter(site -> !site.isPrimary())
                .mapToDouble(site ->
                        TwoSites.lag(site)
                                .map(it -> it.toMillis() / 1e3)
                                .orElse(Double.POSITIVE_INFINITY))
                .max()
                .orElse(Double.POSITIVE_INFINITY);
    }
}
