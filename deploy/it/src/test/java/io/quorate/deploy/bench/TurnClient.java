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
import picocli.CommandLine.Parameters;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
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

    private final SplittableRandom random = new SplittableRandom(1);

    /** The first puts go through all keys, so that every get finds one. */
    private int keysPut;

    private Runnable beforeReads = () -> {};

    @Override
    public Integer call() throws IOException, InterruptedException, ReflectiveOperationException {
        PrintStream answers = System.out;
        System.setOut(System.err); // A library may print too.
        Map<String, Target> loads =
                switch (store) {
                    case QUORATE, UNARY, PAXOS, RING, UNARY_RING, GROUPS -> ofJavaClient();
                    case ETCD, ETCD_API -> ofEtcdClient();
                    case RHEAKV, ZOOKEEPER -> Rivals.loads(store, endpoints, valueBytes);
                };
        answers.println("connected");
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Splitter.on(' ').splitToList(line);
            boolean isPut = words.get(0).equals("put");
            if (!isPut) beforeReads.run();
            Target target = choosingKeys(loads.get(words.get(0)), isPut);
            Turn turn = run(target, Integer.parseInt(words.get(1)), Long.parseLong(words.get(2)));
            answers.println(new Gson().toJson(turn));
        }
        return 0;
    }

    private Turn run(Target target, int clients, long millis) throws InterruptedException {
        var loop = new ClosedLoop(target, clients, keys);
        long begunNanos = System.nanoTime();
        BenchReport report = loop.runAndDrain(TimeUnit.MILLISECONDS.toNanos(millis));
        return Turn.of(loop.soFar(), System.nanoTime() - begunNanos, report, keysPut == keys);
    }

    /** Each new loop would draw the same keys again. */
    private Target choosingKeys(Target target, boolean isPut) {
        return new Target() {
            @Override
            public void issue(long n, Completion done) {
                target.issue(isPut && keysPut < keys ? keysPut++ : random.nextInt(keys), done);
            }

            @Override
            public void execute(Runnable task) {
                target.execute(task);
            }
        };
    }

    private Map<String, Target> ofEtcdClient() {
        var etcd = new EtcdTarget(endpoints);
        etcd.followLeader();
        if (store == Store.ETCD) beforeReads = etcd::shrinkReadBuffer;
        return Map.of(
                "put", etcd.puts(valueBytes),
                "get", etcd.gets(false),
                "stale-get", etcd.gets(true),
                "page", etcd.firstPages());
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
