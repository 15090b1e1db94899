package io.quorate.deploy.operations;

import io.quorate.client.KvException;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Counts the calls of the load and their failures, by the kind of keyspace. Thread-safe. */
final class CallStats {

    /** A call that failed. */
    record Failure(KeyspaceKind kind, Instant begun, KvException why) {
        @Override
        public String toString() {
            return begun + " " + kind.keyspace() + ": " + why.getMessage();
        }
    }

    private final Map<KeyspaceKind, Integer> calls = new EnumMap<>(KeyspaceKind.class);
    private final List<Failure> failures = new ArrayList<>();
    private final List<KvException> txnFailures = new ArrayList<>();
    private int txns;
    private int excused;

    /** Makes a call, and passes its failure on. */
    <T> T count(KeyspaceKind kind, Supplier<T> call) {
        synchronized (this) {
            calls.merge(kind, 1, Integer::sum);
        }
        Instant begun = Instant.now();
        try {
            return call.get();
        } catch (KvException why) {
            synchronized (this) {
                failures.add(new Failure(kind, begun, why));
            }
            throw why;
        }
    }

    /** Transactions across groups belong to no single kind. */
    void countTxn(Runnable call) {
        synchronized (this) {
            txns++;
        }
        try {
            call.run();
        } catch (KvException why) {
            synchronized (this) {
                txnFailures.add(why);
            }
            throw why;
        }
    }

    synchronized List<KvException> txnFailures() {
        return List.copyOf(txnFailures);
    }

    synchronized void add(CallStats other) {
        txns += other.txns;
        txnFailures.addAll(other.txnFailures);
        other.calls.forEach((kind, count) -> calls.merge(kind, count, Integer::sum));
        failures.addAll(other.failures);
    }

    synchronized List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** The failures so far say nothing about availability. */
    synchronized void excuse() {
        excused = failures.size();
    }

    synchronized long failedWithoutExcuse(KeyspaceKind kind) {
        return failures.stream().skip(excused).filter(failure -> failure.kind() == kind).count();
    }

    private long failed(KeyspaceKind kind) {
        return failures.stream().filter(failure -> failure.kind() == kind).count();
    }

    /** Failed and all calls of each kind, in one line. */
    @Override
    public synchronized String toString() {
        return Arrays.stream(KeyspaceKind.values())
                        .map(kind ->
                                "%s %d/%d"
                                        .formatted(
                                                kind.keyspace(),
                                                failed(kind),
                                                calls.getOrDefault(kind, 0)))
                        .collect(Collectors.joining(", "))
                + ", transactions %d/%d".formatted(txnFailures.size(), txns);
    }
}
