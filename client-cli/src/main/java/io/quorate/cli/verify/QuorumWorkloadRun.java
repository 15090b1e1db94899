package io.quorate.cli.verify;

import io.quorate.client.Consistency;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.NotDoneException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;
import io.quorate.client.core.Reason;
import io.quorate.verify.Anomaly;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access;
import io.quorate.verify.causal.CausalCheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A consistency test of quorum (Dynamo-style) keyspaces. Creates three of them: one that keeps
 * concurrent values (siblings), one of counters and one of sets. Then runs clients against them,
 * checks the recorded operations, and deletes the keyspaces.
 */
public final class QuorumWorkloadRun extends WorkloadDriver<List<Finding>> {

    /**
     * The workload replaces its oldest key with a new key after this many operations, counted
     * across all keys. This limits how many operations the checkers must analyze for each key.
     */
    private static final int OPERATIONS_PER_KEY = 100;

    /** How long the replicas may take to converge after the clients have finished. */
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(30);

    /** The pause between two comparisons of the replicas. */
    private static final long PAUSE_NANOS = 100_000_000;

    /** One in this many calls goes to a counter or a set. */
    private static final int CALLS_PER_DATA_TYPE_CALL = 3;

    private static final Optional<String> NO_WRITE = Optional.of("no write was acknowledged");
    private static final Optional<String> NO_MAJORITY =
            Optional.of("no majority answered the last read");

    /** A keyspace of counters or of sets. {@code promise} is the guarantee's name in the report. */
    private record DataType(String keyspace, String promise, DataTypeWorkload workload) {}

    private final List<DataType> dataTypes = new CopyOnWriteArrayList<>();
    private final String keyspace;
    private final AccessRecorder recorder = new AccessRecorder();

    /** Prepares a run, which creates {@code keyspace}. That keyspace must not exist yet. */
    public QuorumWorkloadRun(KvClient client, String keyspace, WorkloadRun.Settings settings) {
        super(client.keyspace(keyspace), settings);
        this.keyspace = keyspace;
    }

    @Override
    public long soFar() {
        return recorder.size()
                + dataTypes.stream().mapToLong(type -> type.workload.operations()).sum();
    }

    @Override
    public List<Finding> run() {
        try (var members = new MemberClients(client, settings.addresses())) {
            int copies = createRing(keyspace, QuorumSettings.DEFAULT).copies();
            addDataType("counters", "counters add up", QuorumSettings.Conflict.COUNTER, copies);
            addDataType("sets", "sets merge", QuorumSettings.Conflict.SET, copies);
            runClients((number, random) -> newClient(number, copies, members, random));
            List<Finding> findings = new ArrayList<>(check(members, copies));
            dataTypes.forEach(type -> findings.addAll(check(type, copies)));
            return findings;
        } finally {
            deleteKeyspaces();
        }
    }

    /** Creates a keyspace of counters or sets. Does nothing if the cluster lacks that feature. */
    private void addDataType(
            String suffix, String promise, QuorumSettings.Conflict type, int copies) {
        String name = keyspace + "-" + suffix;
        try {
            createRing(name, QuorumSettings.DEFAULT.withCopies(copies).with(type));
            dataTypes.add(new DataType(name, promise, new DataTypeWorkload(type, "k")));
        } catch (NotDoneException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
        }
    }

    private Ring createRing(String name, QuorumSettings ring) {
        var keyspaces = client.keyspaces();
        Keyspace made = create(name, () -> keyspaces.createQuorum(name, KeyspaceLimits.NONE, ring));
        return made.ring().orElseThrow();
    }

    private Runnable newClient(
            int number, int copies, MemberClients members, RandomGenerator random) {
        var caller = new QuorumWorkloadClient(number, copies, members, random, recorder);
        return () -> work(caller, random);
    }

    private void work(QuorumWorkloadClient caller, RandomGenerator random) {
        if (!dataTypes.isEmpty() && random.nextInt(CALLS_PER_DATA_TYPE_CALL) == 0) {
            DataType type = dataTypes.get(random.nextInt(dataTypes.size()));
            caller.work(type.keyspace, type.workload);
        } else {
            int oldest = recorder.size() / OPERATIONS_PER_KEY;
            caller.work("k" + (oldest + random.nextInt(settings.keys())));
        }
    }

    private List<Finding> check(MemberClients members, int copies) {
        // Compare the replicas before the final read, whose read repair would hide any difference.
        Verdict agreement = agreement(members);
        int answered = highestQuorum(copies, this::readLast);
        if (answered < copies && !agreement.holds()) {
            agreement = new Verdict.Undecided("not all replicas reach each other");
        }
        List<Finding> findings = new ArrayList<>();
        var verdicts = CausalCheck.of(recorder.history(), copies);
        verdicts.forEach(
                (promise, verdict) -> findings.add(new Finding(promise.toString(), verdict)));
        findings.add(new Finding("replicas agree", agreement));
        if (!recorder.hasWritten()) return Finding.weakened(findings, NO_WRITE);
        return 2 * answered > copies ? findings : Finding.weakened(findings, NO_MAJORITY);
    }

    private List<Finding> check(DataType type, int copies) {
        KvClient there = client.keyspace(type.keyspace);
        int answered = highestQuorum(copies, r -> type.workload.readAll(withQuorum(r, there), r));
        var findings = List.of(new Finding(type.promise, type.workload.check(copies)));
        if (!type.workload.hasWritten()) return Finding.weakened(findings, NO_WRITE);
        return 2 * answered > copies ? findings : Finding.weakened(findings, NO_MAJORITY);
    }

    /** Returns the largest quorum with which the read succeeds, or 0 if there is none. */
    private static int highestQuorum(int copies, IntConsumer read) {
        for (int r = copies; r > 0; r--) {
            try {
                read.accept(r);
                return r;
            } catch (KvException unanswered) {
                // Too few replicas answered. Retry the read with a quorum smaller by one.
            }
        }
        return 0;
    }

    /** Waits until all members return the same keys and values. Ignores members that are down. */
    static Verdict agreement(MemberClients members) {
        long end = System.nanoTime() + CONVERGENCE_TIMEOUT.toNanos();
        while (true) {
            var shown =
                    IntStream.range(0, members.size())
                            .mapToObj(members::forLastReads)
                            .flatMap(member -> contentOf(member).stream())
                            .toList();
            if (Set.copyOf(shown).size() == 1) return new Verdict.Holds(shown.size());
            if (shown.isEmpty()) return new Verdict.Undecided("no member answered");
            if (System.nanoTime() - end > 0) break;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        long seconds = CONVERGENCE_TIMEOUT.toSeconds();
        String why = "they show other values " + seconds + " s after the last write";
        return new Verdict.Violated(List.of(new Anomaly("replicas differ", why, List.of())));
    }

    /**
     * The keys and values that one member stores; empty if the member does not answer. Reads with
     * eventual consistency, so that this member's own replica answers. At any other level, the
     * client library would send the read to whichever member handled the client's last write.
     */
    private static Optional<Map<String, List<String>>> contentOf(KvClient member) {
        try {
            KvClient local = member.with(member.options().withConsistency(Consistency.EVENTUAL));
            return Optional.of(AccessRecorder.readAll(local, ""));
        } catch (KvException unanswered) {
            return Optional.empty();
        }
    }

    /**
     * Reads all keys one last time, with a read quorum of {@code r}, and records the results so
     * that the checker can detect a lost write.
     */
    private void readLast(int r) {
        long begun = System.nanoTime();
        Map<String, List<String>> shown = AccessRecorder.readAll(withQuorum(r, client), "");
        for (String key : recorder.history().stream().map(Access::key).distinct().toList()) {
            recorder.addRead(key, 0, r, begun, shown.getOrDefault(key, List.of()));
        }
    }

    static KvClient withQuorum(int replicas, KvClient client) {
        return client.with(client.options().withQuorum(QuorumOptions.of(replicas, replicas)));
    }
}
