package io.quorate.deploy.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.gson.Gson;

import io.quorate.cli.bench.BenchReport;
import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;
import io.quorate.client.Batching;
import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KvClient;
import io.quorate.client.QuorumOptions;
import io.quorate.client.RequestOptions;
import io.quorate.client.Transport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The client of one store, in a JVM of its own. It prints a line when it is connected. Then each
 * line of its input, {@code LOAD CLIENTS MILLISECONDS}, is answered by a {@link Turn}. No request
 * is under way between two turns, so no latency includes a pause.
 */
@Command(name = "turn-client", hidden = true)
final class TurnClient implements Callable<Integer> {
    @Parameters(index = "0")
    Store store;

    @Parameters(index = "1", split = ",")
    List<String> endpoints;

    @Parameters(index = "2")
    int keys;

    @Parameters(index = "3")
    int valueBytes;

    @Option(names = "--kubernetes", description = "Starts an API server, with its files here.")
    Optional<Path> apiServerDirectory = Optional.empty();

    private final SplittableRandom random = new SplittableRandom(1);

    /** The first puts of each size go through all keys, so that every read finds them. */
    private int keysPut;

    private int lastValueBytes;

    private final Map<Load, EtcdWatchers> watchers = new HashMap<>();

    private Consumer<Load> beforeTurn = _ -> {};

    @Override
    public Integer call() throws IOException, InterruptedException, ReflectiveOperationException {
        PrintStream answers = System.out;
        System.setOut(System.err); // A library may print too.
        Function<Load, Target> newTarget =
                switch (store) {
                    case QUORATE, UNARY, PAXOS, RING, UNARY_RING, GROUPS -> byKind(ofJavaClient());
                    case ETCD, ETCD_API -> ofEtcdClient();
                    case RHEAKV, ZOOKEEPER -> byKind(Rivals.loads(store, endpoints, valueBytes));
                };
        Map<Load, Target> targets = new HashMap<>();
        answers.println("connected");
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Splitter.on(' ').splitToList(line);
            Load load = Load.parse(words.get(0));
            Target target = targets.computeIfAbsent(load, newTarget);
            Turn turn =
                    run(load, target, Integer.parseInt(words.get(1)), Long.parseLong(words.get(2)));
            answers.println(new Gson().toJson(turn));
        }
        return 0;
    }

    private static Function<Load, Target> byKind(Map<String, Target> targets) {
        return load -> targets.get(load.isPut() ? "put" : load.kind());
    }

    private Turn run(Load load, Target target, int clients, long millis)
            throws InterruptedException {
        if (load.isPut()) {
            int bytes = load.valueBytes().orElse(valueBytes);
            if (bytes != lastValueBytes) keysPut = 0;
            lastValueBytes = bytes;
        }
        beforeTurn.accept(load);
        int used = load.keys(keys);
        var loop = new ClosedLoop(choosingKeys(target, load.isPut(), used), clients, used);
        long begunNanos = System.nanoTime();
        BenchReport report = loop.runAndDrain(TimeUnit.MILLISECONDS.toNanos(millis));
        if (watchers.containsKey(load)) watchers.get(load).awaitEvents();
        return Turn.of(loop.soFar(), System.nanoTime() - begunNanos, report, keysPut >= used);
    }

    /** Each new loop would draw the same keys again. */
    private Target choosingKeys(Target target, boolean isPut, int used) {
        return new Target() {
            @Override
            public void issue(long n, Completion done) {
                target.issue(isPut && keysPut < used ? keysPut++ : random.nextInt(used), done);
            }

            @Override
            public void execute(Runnable task) {
                target.execute(task);
            }
        };
    }

    private Function<Load, Target> ofEtcdClient() throws IOException, InterruptedException {
        var etcd = new EtcdTarget(endpoints);
        etcd.followLeader();
        if (store == Store.ETCD)
            beforeTurn =
                    load -> {
                        if (load.writes()) etcd.noteWrites();
                        else etcd.shrinkReadBuffer();
                    };
        var workloads = new EtcdWorkloads(etcd);
        Optional<KubernetesWorkloads> kubernetes =
                apiServerDirectory.isPresent()
                        ? Optional.of(new KubernetesWorkloads(endpoints, apiServerDirectory.get()))
                        : Optional.empty();
        return load ->
                switch (load.kind()) {
                    case "get" -> etcd.gets(false);
                    case "stale-get" -> etcd.gets(true);
                    case "page" -> etcd.firstPages();
                    case "list" -> etcd.allPages(load.keys(keys));
                    case "update" -> workloads.updates(watch(etcd, load, 1));
                    case "watched-update" -> workloads.updates(watch(etcd, load, 200));
                    case "lease" -> workloads.leases(valueBytes);
                    case "mix" -> workloads.mix();
                    case "range" -> workloads.ranges(load.keys(keys));
                    case "kube-create" -> kubernetes.orElseThrow().creates();
                    case "kube-update" -> kubernetes.orElseThrow().updates();
                    case "kube-list" -> kubernetes.orElseThrow().lists();
                    default -> etcd.puts(load.valueBytes().orElse(valueBytes));
                };
    }

    private EtcdWatchers watch(EtcdTarget etcd, Load load, int count) {
        return watchers.computeIfAbsent(load, _ -> EtcdWatchers.start(etcd, load.kind(), count));
    }

    private Map<String, Target> ofJavaClient() {
        var patient = RequestOptions.defaults().withTimeout(Duration.ofSeconds(30));
        var options = store.isRing() ? patient.withoutContexts() : patient;

        KvClient client =
                KvClient.builder()
                        .endpoints(endpoints)
                        .options(patient)
                        .transport(Transport.EPOLL)
                        .batching(store.isUnary() ? Batching.NEVER : Batching.BY_LOAD)
                        .build();
        client.put(Bytes.utf8("bench/leader"), Bytes.EMPTY); // A write finds who leads.
        KvTarget strong = target(client, options);
        KvTarget weak =
                target(
                        client,
                        store.isRing()
                                ? options.withQuorum(QuorumOptions.DEFAULT.withR(1))
                                : options.withConsistency(Consistency.EVENTUAL));
        return Map.of("put", strong.puts(), "get", strong.gets(), "stale-get", weak.gets());
    }

    private KvTarget target(KvClient client, RequestOptions options) {
        KvClient view = client.with(options);
        List<KvClient> keyspaces =
                switch (store) {
                    case RING, UNARY_RING -> List.of(view.keyspace(Participant.RING));
                    case GROUPS ->
                            IntStream.range(0, Store.GROUP_COUNT)
                                    .mapToObj(i -> view.keyspace(GroupLoad.keyspace(i)))
                                    .toList();
                    default -> List.of(view);
                };
        return new KvTarget(keyspaces, valueBytes);
    }
}
