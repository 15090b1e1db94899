package io.quorate.cli.verify;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.DoneException;
import io.quorate.client.KeyValue;
import io.quorate.client.Keyspace;
import io.quorate.client.KeyspaceLimits;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.NotDoneException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorumOptions;
import io.quorate.client.QuorumSettings;
import io.quorate.client.RangeQuery;
import io.quorate.client.core.Reason;
import io.quorate.verify.Anomaly;
import io.quorate.verify.Verdict;
import io.quorate.verify.causal.Access;
import io.quorate.verify.causal.CausalCheck;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Lets clients work on new quorum keyspaces of siblings, counters and sets for a while, checks
 * their history, and deletes them.
 */
public final class QuorumWorkloadRun extends OneRoundRun {

    /** The operations after which a new key replaces an old one, to bound the checker's work. */
    private static final int OPERATIONS_PER_KEY = 100;

    /** How long the replicas may take to agree when the clients have ended. */
    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(30);

    /** The pause between two comparisons of the replicas. */
    private static final long PAUSE_NANOS = 100_000_000;

    /** One in this many calls goes to a counter or a set. */
    private static final int CALLS_PER_DATA_TYPE_CALL = 3;

    /** A keyspace of counters or of sets, and what its check is called. */
    private record DataType(String keyspace, String promise, DataTypeWorkload workload) {}

    private final List<DataType> dataTypes = new CopyOnWriteArrayList<>();
    private final String keyspace;
    private final List<Access> history = Collections.synchronizedList(new ArrayList<>());

    /**
     * @param keyspace an unused name for the keyspace to create
     */
    public QuorumWorkloadRun(KvClient client, String keyspace, WorkloadRun.Settings settings) {
        super(client.keyspace(keyspace), settings);
        this.keyspace = keyspace;
    }

    @Override
    public long soFar() {
        return history.size()
                + dataTypes.stream().mapToLong(its -> its.workload.operations()).sum();
    }

    @Override
    public List<Finding> run() {
        int copies = create(keyspace, QuorumSettings.DEFAULT).ring().orElseThrow().copies();
        try (var members = new MemberClients(client, settings.addresses(), System.nanoTime())) {
            addDataType("counters", "counters add up", QuorumSettings.Conflict.COUNTER, copies);
            addDataType("sets", "sets merge", QuorumSettings.Conflict.SET, copies);
            load(members, copies);
            List<Finding> findings = check(members, copies);
            dataTypes.forEach(its -> findings.add(check(its, copies)));
            return findings;
        } finally {
            delete(keyspace);
            dataTypes.forEach(its -> delete(its.keyspace));
        }
    }

    /**
     * Creates a keyspace of counters or sets, unless the cluster's release does not support them.
     */
    private void addDataType(
            String suffix, String promise, QuorumSettings.Conflict type, int copies) {
        String name = keyspace + "-" + suffix;
        try {
            create(name, QuorumSettings.DEFAULT.withCopies(copies).with(type));
            dataTypes.add(new DataType(name, promise, new DataTypeWorkload(type, "k")));
        } catch (NotDoneException why) {
            if (why.reason() != Reason.UNSUPPORTED) throw why;
        }
    }

    private Keyspace create(String name, QuorumSettings ring) {
        try {
            return client.keyspaces().createQuorum(name, KeyspaceLimits.NONE, ring).keyspace();
        } catch (OutcomeUnknownException | DoneException mayExist) {
            delete(name);
            throw mayExist;
        }
    }

    private Finding check(DataType type, int copies) {
        int answered = copies;
        while (answered > 0 && !readsAll(type, answered)) answered--;
        var finding = new Finding(type.promise, type.workload.check(copies));
        if (!type.workload.hasWritten()) return finding.weakened("no write was acknowledged");
        return 2 * answered > copies
                ? finding
                : finding.weakened("no majority answered the last read");
    }

    private boolean readsAll(DataType type, int r) {
        try {
            type.workload.readAll(withQuorum(r, client.keyspace(type.keyspace)), r);
            return true;
        } catch (KvException unanswered) {
            return false;
        }
    }

    private void load(MemberClients members, int copies) {
        runClients(
                (number, random) -> {
                    var caller =
                            new QuorumWorkloadClient(number, copies, members, random, history::add);
                    return () -> work(caller, random);
                });
    }

    private void work(QuorumWorkloadClient caller, RandomGenerator random) {
        if (!dataTypes.isEmpty() && random.nextInt(CALLS_PER_DATA_TYPE_CALL) == 0) {
            DataType type = dataTypes.get(random.nextInt(dataTypes.size()));
            caller.work(type.keyspace, type.workload);
        } else {
            int oldest = history.size() / OPERATIONS_PER_KEY;
            caller.work("k" + (oldest + random.nextInt(settings.keys())));
        }
    }

    private List<Finding> check(MemberClients members, int copies) {
        boolean hasWritten =
                history.stream()
                        .anyMatch(each -> each.kind() == Access.Kind.PUT && each.replicas() > 0);
        // Compare the replicas first, since the final read would repair any difference.
        Verdict agreement = agreement(members);
        int answered = readLast(copies);
        if (answered < copies && !agreement.holds()) {
            agreement = new Verdict.Undecided("not all replicas reach each other");
        }
        List<Finding> findings = new ArrayList<>();
        CausalCheck.of(history, copies)
                .forEach(
                        (promise, verdict) ->
                                findings.add(new Finding(promise.toString(), verdict)));
        findings.add(new Finding("replicas agree", agreement));
        if (!hasWritten) findings.replaceAll(each -> each.weakened("no write was acknowledged"));
        if (2 * answered <= copies) {
            findings.replaceAll(each -> each.weakened("no majority answered the last read"));
        }
        return findings;
    }

    /** Compares what the members show with R=1. Those that do not answer are left out. */
    static Verdict agreement(MemberClients members) {
        long end = System.nanoTime() + CONVERGENCE_TIMEOUT.toNanos();
        while (true) {
            var shown =
                    IntStream.range(0, members.size())
                            .mapToObj(members::forLastReads)
                            .flatMap(member -> all(atItsEndpoint(member)).stream())
                            .toList();
            if (Set.copyOf(shown).size() == 1) return new Verdict.Holds(shown.size());
            if (shown.isEmpty()) return new Verdict.Undecided("no member answered");
            if (System.nanoTime() - end > 0) break;
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        String why =
                "they show other values "
                        + CONVERGENCE_TIMEOUT.toSeconds()
                        + " s after the last write";
        return new Verdict.Violated(List.of(new Anomaly("replicas differ", why, List.of())));
    }

    /**
     * A client that reads only at the member it is connected to. It uses eventual reads, which have
     * R=1 and, unlike other reads, are not sent to the member that took the last write.
     */
    private static KvClient atItsEndpoint(KvClient member) {
        return member.with(member.options().withConsistency(Consistency.EVENTUAL));
    }

    /** Reads all keys, which shows lost writes. Returns the highest R that worked, or 0. */
    private int readLast(int copies) {
        long begun = System.nanoTime();
        for (int r = copies; r > 0; r--) {
            Optional<Map<String, List<String>>> shown = all(withQuorum(r, client));
            if (shown.isEmpty()) continue;
            for (String key : history.stream().map(Access::key).distinct().toList()) {
                List<String> values = shown.get().getOrDefault(key, List.of());
                history.add(
                        new Access(
                                Access.Kind.GET, key, 0, r, begun, System.nanoTime(), "", values));
            }
            return r;
        }
        return 0;
    }

    private static Optional<Map<String, List<String>>> all(KvClient from) {
        try {
            Map<String, List<String>> values = new HashMap<>();
            for (KeyValue kv : from.range(RangeQuery.prefix(Bytes.EMPTY)).kvs()) {
                values.computeIfAbsent(QuorumWorkloadClient.text(kv.key()), _ -> new ArrayList<>())
                        .add(QuorumWorkloadClient.text(kv.value()));
            }
            return Optional.of(values);
        } catch (KvException unanswered) {
            return Optional.empty();
        }
    }

    static KvClient withQuorum(int replicas, KvClient client) {
        return client.with(client.options().withQuorum(QuorumOptions.of(replicas, replicas)));
    }
}
