package io.quorate.cli.verify;

import io.quorate.verify.History;
import io.quorate.verify.HistoryRecorder;
import io.quorate.verify.Invocation;
import io.quorate.verify.Outcome;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Records the operations of a workload run and their outcomes. Times are measured from the start of
 * the run. Thread-safe.
 */
final class WorkloadRecorder {

    private final HistoryRecorder recorder = new HistoryRecorder();
    private final long startNanos = System.nanoTime();
    private final AtomicLong size = new AtomicLong();
    private final AtomicLong ranges = new AtomicLong();

    /** Records the start of an operation outside any session, and returns the operation's id. */
    int begin(int client, Invocation invocation) {
        return begin(client, 0, 0, invocation);
    }

    /** Records the start of an operation, and returns the operation's id. */
    int begin(int client, long session, long sequence, Invocation invocation) {
        size.incrementAndGet();
        if (invocation instanceof Invocation.Range) ranges.incrementAndGet();
        return recorder.invoked(sinceStart(), client, session, sequence, invocation);
    }

    Outcome end(int id, Outcome outcome) {
        recorder.completed(sinceStart(), id, outcome);
        return outcome;
    }

    long size() {
        return size.get();
    }

    /** How many of the operations that have begun are range reads. */
    long ranges() {
        return ranges.get();
    }

    History history() {
        return recorder.history();
    }

    private long sinceStart() {
        return System.nanoTime() - startNanos;
    }
}
