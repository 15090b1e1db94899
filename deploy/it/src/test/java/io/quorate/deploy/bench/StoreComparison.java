package io.quorate.deploy.bench;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Lists;

import io.quorate.deploy.bench.Side.Usage;
import io.quorate.deploy.service.ControlPlane;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

@Command(
        name = "compare",
        header = "Throughput, latency, processor time and memory, next to other stores.",
        description =
                """
                Each store gets a new cluster and a client in a closed loop. They take turns of
                at most a second, and all others stand still meanwhile. So a machine whose speed
                changes treats them alike. Times count a store's own turns. The tables have the
                median and the range of the rounds, and the ratio of the first store to each.

                Before each load is measured, all stores run it for the same time: until the JIT
                compilers of each take under 5 percent of its nodes' processor time. Reads also
                wait until RocksDB's compactions after earlier puts take as little.

                Stores:
                  quorate     the Java client as it comes, which batches under load
                  unary       the Java client with a call for each request
                  paxos       the same under Multi-Paxos
                  ring        a quorum keyspace with R=W=2, last writer wins, no contexts
                  unary-ring  the same with a call for each request
                  groups      64 keyspaces with a group each
                  etcd-api    Quorate through the client of 'etcd'
                  etcd        needs: apt-get install etcd-server
                  rheakv      SOFAJRaft's store and its batching client
                  zookeeper   its asynchronous client; a get is a sync and a read
                The last two need: mvn -q -DskipTests package -Privals
                STORE@DIRECTORY runs the nodes of another distribution of Quorate.

                Loads, in the order given:
                  put        fills the store, and runs first
                  get        linearizable; in a ring at R=2
                  stale-get  eventual or serializable; in a ring at R=1
                  put-1      puts of one client
                Only etcd and etcd-api take part in these, so name them last:
                  page       the first 500 keys with the count of all
                  put:BYTES  puts of this size, to the first 10,000 keys
                  list       the first 10,000 keys in pages of 500; counts pages
                So it is with these five. They call all members in turn, as etcd's clients do:
                  update          Kubernetes' update: compare the revision, put 1 KiB, else get;
                                  64 clients, and one watch with the previous values
                  watched-update  the same with 8 clients and 200 watches
                  lease           grant a lease, put a key with it, revoke it; 64 clients
                  mix             half puts and half gets of 1 KiB; 64 clients
                  range           100 keys of 1 KiB; 16 clients
                And with these three. Each store gets a kube-apiserver without its cache, from the
                directory K8S_BIN. "client" does not count the API server's time:
                  kube-create  ConfigMaps of 1 KiB; 16 clients
                  kube-update  500 such ConfigMaps in turn; 16 clients
                  kube-list    those 500 ConfigMaps; 4 clients
                A turn lasts until each watch has all its events. If only these eight are named,
                the first runs on the new clusters in place of put, unless it is mix or range.

                "writes" is how often a node writes a value's size for each put. It counts what
                the machine's disks take during the store's turns.
                """)
final class StoreComparison extends Scenario {

    /** A new cluster is judged by so many seconds. */
    private static final int COLD_SECONDS = 15;

    private static final int STEP_SECONDS = 5;

    /** The table of the new clusters shows so many steps. */
    private static final int STEPS_SHOWN = 12;

    /** Nodes are warm if background work took less than this share in the last two steps. */
    private static final int BACKGROUND_PERCENT_MAX = 5;

    @Parameters(paramLabel = "STORE", arity = "1..*", description = "The stores.")
    List<Participant.Choice> stores;

    @Option(names = "--loads", split = ",", description = "The loads.")
    List<Load> loads = List.of(Load.PUT, Load.parse("get"), Load.parse("put-1"));

    @Option(names = "--warmup", description = "The longest warm-up of each load, in seconds.")
    int warmup = 600;

    @Option(names = "--rounds", description = "Rounds of each load.")
    int rounds = 5;

    @Option(names = "--seconds", description = "Seconds of a round.")
    int seconds = 2;

    @Option(names = "--clients", description = "Requests under way.")
    int clients = 256;

    @Option(names = "--keys", description = "How many keys.")
    int keys = 100_000;

    @Option(names = "--value-bytes", description = "The size of each value.")
    int valueBytes = 256;

    @Option(names = "--members", description = "Nodes of each cluster.")
    int members = 3;

    /** The stores that take part in the current load. */
    private final List<Participant> all = new ArrayList<>();

    private final List<String> failures = new ArrayList<>();

    /** What the disks have taken during each store's turns since its measurement began. */
    private final Map<Participant, Long> writtenBytes = new HashMap<>();

    private int turnsPerSecond;

    @Override
    void measure() throws IOException {
        for (Load load : loads) {
            check(
                    stores.stream().anyMatch(one -> load.isServedBy(one.store())),
                    "only etcd and etcd-api serve " + load);
        }
        if (loads.stream().anyMatch(Load::isOfKubernetes))
            check(
                    Files.isExecutable(ControlPlane.path("kube-apiserver")),
                    "no kube-apiserver in K8S_BIN; run: .ci/install && . .ci/environment");
        for (Participant.Choice choice : stores) {
            System.err.println("starting " + choice.name());
            all.add(Participant.start(choice, directory(), members, keys, valueBytes, loads));
        }
        all.forEach(one -> one.side().signal("STOP"));
        Load first = firstLoad();
        all.removeIf(one -> !first.isServedBy(one.store()));
        reportWarmUp(first, warmUp(first));
        for (Load load : loads) {
            all.removeIf(one -> !load.isServedBy(one.store()));
            if (load.filler().isPresent()) fill(load.filler().get());
            if (!load.equals(first)) warmUp(load);
            measure(load);
        }
        check(failures.isEmpty(), "requests failed, so the figures say little: " + failures);
    }

    /** The load that the new clusters get. */
    private Load firstLoad() {
        boolean needsNoKeys =
                loads.stream().allMatch(Load::isWorkload) && loads.getFirst().filler().isEmpty();
        return needsNoKeys ? loads.getFirst() : Load.PUT;
    }

    /** Runs a load of puts until each store has all its keys. */
    private void fill(Load puts) throws IOException {
        boolean isFilled = false;
        while (!isFilled) isFilled = haveAllKeys(takeTurns(puts, 1));
    }

    private static boolean haveAllKeys(List<List<Turn>> turns) {
        return turns.stream().allMatch(its -> its.getLast().hasAllKeys());
    }

    /**
     * Runs a load until all nodes are warm, or the time is up. A load of puts then goes on until it
     * has put each key. Returns each store's turns of the warm-up.
     */
    private List<List<Turn>> warmUp(Load load) throws IOException {
        turnsPerSecond = Math.ceilDiv(all.size(), (int) Participant.PAUSE_MAX.toSeconds());
        List<List<Turn>> turns = all.stream().<List<Turn>>map(_ -> new ArrayList<>()).toList();
        int done = 0;
        int warmSteps = 0;
        while (done < warmup && (warmSteps < 2 || done < COLD_SECONDS)) {
            int step = Math.min(STEP_SECONDS, warmup - done);
            List<Usage> before = usages();
            List<List<Turn>> more = takeTurns(load, step);
            List<Usage> after = usages();
            warmSteps++;
            for (int i = 0; i < all.size(); i++) {
                turns.get(i).addAll(more.get(i));
                if (!isWarm(load, before.get(i), after.get(i))) warmSteps = 0;
            }
            done += step;
        }
        print("%n%s: %s after %d s", load, warmSteps < 2 ? "not warm" : "warm", done);
        if (load.isPut() && !haveAllKeys(turns)) fill(load);
        return turns;
    }

    private static boolean isWarm(Load load, Usage before, Usage after) {
        return after.compilerPercentSince(before) < BACKGROUND_PERCENT_MAX
                && (load.writes() || after.compactionPercentSince(before) < BACKGROUND_PERCENT_MAX);
    }

    private List<Usage> usages() {
        return all.stream().map(one -> one.side().usage()).toList();
    }

    /** Returns the turns of each store. */
    private List<List<Turn>> takeTurns(Load load, int secondsOfEach) throws IOException {
        List<List<Turn>> turns = all.stream().<List<Turn>>map(_ -> new ArrayList<>()).toList();
        Duration length = Duration.ofSeconds(1).dividedBy(turnsPerSecond);
        int callers = load.clients().orElse(clients);
        for (int left = secondsOfEach * turnsPerSecond; left > 0; left--) {
            for (int i = 0; i < all.size(); i++) {
                long bytesBefore = DiskStats.writtenBytes();
                Turn turn = all.get(i).take(load, callers, length);
                writtenBytes.merge(all.get(i), DiskStats.writtenBytes() - bytesBefore, Long::sum);
                if (!turn.errors().isEmpty())
                    failures.add(load + ", " + all.get(i).name() + ": " + turn.errors());
                turns.get(i).add(turn);
            }
        }
        return turns;
    }

    private void reportWarmUp(Load load, List<List<Turn>> turns) {
        int coldSeconds = Math.min(COLD_SECONDS, warmup);
        List<Double> cold =
                turns.stream()
                        .map(its -> Turn.perSecond(its.subList(0, coldSeconds * turnsPerSecond)))
                        .toList();
        printHead(
                "new cluster",
                load + ", a second in " + coldSeconds + " s",
                "ratio",
                "thousands, in steps of " + STEP_SECONDS + " s");
        for (int i = 0; i < all.size(); i++) {
            String steps =
                    Lists.partition(turns.get(i), STEP_SECONDS * turnsPerSecond).stream()
                            .limit(STEPS_SHOWN)
                            .map(step -> "%.1f".formatted(Turn.perSecond(step) / 1e3))
                            .collect(joining(" "));
            print(
                    "| %s | %,.0f | %.2f | %s |",
                    all.get(i).name(), cold.get(i), cold.getFirst() / cold.get(i), steps);
        }
    }

    private void measure(Load load) throws IOException {
        List<Usage> before = usages();
        writtenBytes.clear();
        List<List<Turn>> turns = takeTurns(load, rounds * seconds);
        List<List<Double>> rates =
                turns.stream()
                        .map(its ->
                                Lists.partition(its, seconds * turnsPerSecond).stream()
                                        .map(Turn::perSecond)
                                        .toList())
                        .toList();
        printHead(
                load.toString(),
                "a second",
                "ratio",
                "p50, ms",
                "p99, ms",
                "nodes, µs",
                "compilers, %",
                "client, µs",
                "MiB",
                "writes");
        for (int i = 0; i < all.size(); i++) {
            List<Double> its = rates.get(i);
            Usage after = all.get(i).side().usage();
            double requests = (double) Turn.requestsOf(turns.get(i));
            double bytesOfPut = writtenBytes.get(all.get(i)) / requests / members;
            double writes = bytesOfPut / load.valueBytes().orElse(valueBytes);
            print(
                    "| %s | %s | %s | %.2f | %.1f | %.2f | %.0f | %.1f | %d | %s |",
                    all.get(i).name(),
                    Samples.of(its, rate -> rate).spread("%,.0f"),
                    Samples.of(
                                    IntStream.range(0, rounds).boxed().toList(),
                                    round -> rates.getFirst().get(round) / its.get(round))
                            .spread("%.2f"),
                    Turn.millisAt(50, turns.get(i)),
                    Turn.millisAt(99, turns.get(i)),
                    after.nodes().minus(before.get(i).nodes()).toNanos() / 1e3 / requests,
                    after.compilerPercentSince(before.get(i)),
                    after.client().minus(before.get(i).client()).toNanos() / 1e3 / requests,
                    all.get(i).side().cluster().residentBytesMax() >> 20,
                    load.isPut() ? "%.2f".formatted(writes) : "");
        }
    }
}
