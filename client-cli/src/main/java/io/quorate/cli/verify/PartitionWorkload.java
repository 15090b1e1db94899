package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Partitioning;
import io.quorate.client.RangePages;
import io.quorate.client.RangeQuery;
import io.quorate.client.Session;
import io.quorate.client.Token;
import io.quorate.client.core.Floors;
import io.quorate.verify.Anomaly;
import io.quorate.verify.Condition;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A workload whose clients write, read and list the keys of a partitioned keyspace, while a watch
 * follows the changes. Operations and their results are recorded separately for each partition, and
 * the consistency checkers verify each partition's record independently. A range read spans all
 * partitions, so it appears in every partition's record. Thread-safe.
 */
public final class PartitionWorkload implements AutoCloseable {

    private static final long PAUSE_NANOS = 20_000_000;

    private final KvClient client;
    private final int keys;
    private final Partitioning partitions;
    private final MemberClients members;
    private final ResumedWatch watch;
    private final OperationExecutor executor = new OperationExecutor("", 0);
    private final List<WorkloadRecorder> recorders;
    private final Queue<Anomaly> disorders = new ConcurrentLinkedQueue<>();
    private final AtomicLong ranges = new AtomicLong();

    /**
     * Creates the workload, and starts a watch of the whole keyspace. The keyspace must be empty,
     * and nobody else may write to it.
     */
    public PartitionWorkload(KvClient any, String keyspace, List<String> addresses, int keys) {
        this.client =
                any.with(any.options().withConsistency(Consistency.LINEARIZABLE))
                        .keyspace(keyspace);
        this.keys = keys;
        this.partitions = client.keyspaces().partitioning(keyspace).orElseThrow();
        this.recorders = partitions.groups().stream().map(_ -> new WorkloadRecorder()).toList();
        this.watch = new ResumedWatch(client, partitions);
        this.members = new MemberClients(client, addresses);
    }

    /** The total number of operations recorded for checking, over all partitions. */
    public long operations() {
        return recorders.stream().mapToLong(WorkloadRecorder::size).sum();
    }

    /**
     * Creates a workload client, as a task for one thread to run in a loop. Each run of the task
     * performs one operation.
     *
     * @param number identifies the client; must be positive
     */
    public Runnable newClient(int number, SplittableRandom random) {
        return new Client(number, random)::step;
    }

    /**
     * Reads all keys a last time, and runs all consistency checks. Call this only after all clients
     * have stopped.
     */
    public List<Finding> check() {
        boolean hasReadLast =
                new Client(0, new SplittableRandom(0)).range(client, Level.LINEARIZABLE);
        List<History> histories = recorders.stream().map(WorkloadRecorder::history).toList();
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        for (History history : histories) {
            for (Finding finding : Finding.of(history, Model.PARTITIONS))
                verdicts.merge(finding.checker(), finding.verdict(), Verdict::and);
        }
        verdicts.remove("list-append cycles");
        verdicts.put("order of ranges", Verdict.of(ranges.get(), List.copyOf(disorders)));
        verdicts.put("watch from tokens", watch.check(histories));
        Optional<String> whyInconclusive =
                !hasReadLast
                        ? Optional.of("the last read failed, which shows lost writes")
                        : histories.stream()
                                        .allMatch(history ->
                                                WorkloadRun.whyInconclusiveOf(history).isPresent())
                                ? WorkloadRun.whyInconclusiveOf(histories.getFirst())
                                : Optional.empty();
        return Finding.weakened(
                verdicts.entrySet().stream()
                        .map(entry -> new Finding(entry.getKey(), entry.getValue()))
                        .toList(),
                whyInconclusive);
    }

    @Override
    public void close() {
        watch.close();
        members.close();
    }

    /** One workload client. Its writes and its session-consistency reads share one session. */
    private final class Client {

        private final int number;
        private final SplittableRandom random;
        private final long[] sequences = new long[recorders.size()];
        private Token token = Token.NONE;
        private long values;

        Client(int number, SplittableRandom random) {
            this.number = number;
            this.random = random;
        }

        void step() {
            String key = "k" + random.nextInt(keys);
            String value = number + "-" + ++values;
            Level level = random.nextBoolean() ? Level.LINEARIZABLE : Level.SESSION;
            MemberClients.Member member = members.pick(random.nextInt(members.size()));
            int kind = random.nextInt(10);
            boolean isOk =
                    switch (kind) {
                        case 0, 1, 2 -> single(client, new Invocation.Put(key, value));
                        case 3 -> single(client, new Invocation.Delete(key));
                        case 4 ->
                                single(
                                        client,
                                        new Invocation.PutIf(key, new Condition.IsAbsent(), value));
                        case 5, 6, 7 -> single(member.client(), new Invocation.Get(key, level));
                        default -> range(member.client(), level);
                    };
            if (isOk) return;
            if (kind > 4) member.failed();
            LockSupport.parkNanos(PAUSE_NANOS);
        }

        private boolean single(KvClient sender, Invocation invocation) {
            int partition = partitions.of(Bytes.utf8(invocation.onlyKey().orElseThrow()));
            Session session = sender.session(token);
            int id = begin(partition, invocation);
            Outcome outcome =
                    executor.execute(isInSession(invocation) ? session : sender, invocation);
            token = session.token();
            return recorders.get(partition).end(id, outcome) instanceof Outcome.Ok;
        }

        private static boolean isInSession(Invocation invocation) {
            return invocation.readLevel().orElse(Level.SESSION) == Level.SESSION;
        }

        private int begin(int partition, Invocation invocation) {
            WorkloadRecorder recorder = recorders.get(partition);
            return isInSession(invocation)
                    ? recorder.begin(number, number, ++sequences[partition], invocation)
                    : recorder.begin(number, invocation);
        }

        boolean range(KvClient sender, Level level) {
            var range = new Invocation.Range("k", "l", level);
            int[] ids =
                    IntStream.range(0, recorders.size())
                            .map(partition -> begin(partition, range))
                            .toArray();
            Session session = sender.session(token);
            Kv store = isInSession(range) ? session : sender;
            List<KeyValue> kvs = new ArrayList<>();
            Optional<Floors> shown = Optional.empty();
            try (RangePages pages = store.pages(RangeQuery.prefix(Bytes.utf8("k")))) {
                pages.forEachRemaining(page -> kvs.addAll(page.kvs()));
                shown = pages.token().map(Token::floors);
                checkOrder(kvs);
            } catch (KvException failed) {
                kvs.clear();
            }
            token = session.token();
            for (int i = 0; i < ids.length; i++)
                recorders
                        .get(i)
                        .end(
                                ids[i],
                                shown.isPresent() ? part(i, kvs, shown.get()) : new Outcome.Fail());
            return shown.isPresent();
        }

        private Outcome part(int partition, List<KeyValue> kvs, Floors shown) {
            List<Response.Pair> pairs =
                    kvs.stream()
                            .filter(kv -> partitions.of(kv.key()) == partition)
                            .map(kv ->
                                    new Response.Pair(
                                            OperationExecutor.text(kv.key()),
                                            OperationExecutor.text(kv.value()),
                                            kv.modRevision()))
                            .toList();
            return new Outcome.Ok(
                    new Response.Pairs(pairs),
                    shown.groups().get(partitions.groups().get(partition)).read());
        }

        private void checkOrder(List<KeyValue> kvs) {
            ranges.incrementAndGet();
            List<Bytes> found = kvs.stream().map(KeyValue::key).toList();
            if (!found.equals(List.copyOf(new TreeSet<>(found))) && disorders.isEmpty())
                disorders.add(
                        new Anomaly(
                                "keys out of order",
                                "a range has "
                                        + found.stream().map(OperationExecutor::text).toList(),
                                List.of()));
        }
    }
}
