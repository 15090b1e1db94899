package io.quorate.replica.read;

import io.quorate.core.Alarm;
import io.quorate.core.Timed;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadBarrier;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaObserver;

import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The linearizable reads that wait for locks. A prepared transaction may already be committed and
 * visible in another group, so a read waits until no prepared transaction writes any of its keys.
 */
final class LockedReads implements Timed {

    /** The longest lock wait: below the client's timeout, so the client gets a specific error. */
    static final long WAIT_NANOS_MAX = 750_000_000;

    /**
     * While reads are blocked by locks, a {@link ReadBarrier} is sent at this interval. The barrier
     * asks the leader to delay new locks on a blocked read's keys.
     */
    static final long BARRIER_NANOS = 20_000_000;

    /**
     * A read barrier asks the leader to delay new transaction locks on a blocked read's keys. At
     * most this many barriers are sent at once, for the reads that have waited longest.
     */
    private static final int BARRIERS_MAX = 16;

    private record Waiting(ReadCallback read, KeySpan keys, long sinceNanos) {}

    private final ReadServer server;
    private final ReplicaObserver observer;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long barrierNanos;

    LockedReads(ReadServer server, ReplicaObserver observer) {
        this.server = server;
        this.observer = observer;
    }

    int size() {
        return waiting.size();
    }

    /** Serves a read whose read index has been applied. If its keys are locked, queues it. */
    void serve(long nowNanos, ReadCallback read) {
        Optional<KeySpan> locked =
                server.hasLocks() ? read.keys().filter(server::isLocked) : Optional.empty();
        if (locked.isEmpty()) {
            server.serve(read, server.position());
            return;
        }
        if (waiting.isEmpty()) barrierNanos = nowNanos + BARRIER_NANOS;
        waiting.add(new Waiting(read, locked.get(), nowNanos));
    }

    /** Serves the waiting reads whose keys are no longer locked. */
    void retry() {
        for (int left = waiting.size(); left > 0; left--) {
            Waiting next = waiting.remove();
            if (server.isLocked(next.keys())) waiting.add(next);
            else server.serve(next.read(), server.position());
        }
    }

    @Override
    public void tick(long nowNanos) {
        while (!waiting.isEmpty() && nowNanos - waiting.peek().sinceNanos() >= WAIT_NANOS_MAX) {
            observer.readsFailed(new Failure.KeyLocked(), 1);
            waiting.remove().read().failed(new Failure.KeyLocked());
        }
        if (waiting.isEmpty() || nowNanos - barrierNanos < 0) return;
        barrierNanos = nowNanos + BARRIER_NANOS;
        waiting.stream()
                .map(Waiting::keys)
                .distinct()
                .limit(BARRIERS_MAX)
                .map(ReadBarrier::new)
                .forEach(server::sendToLeader);
    }

    @Override
    public void arm(Alarm alarm) {
        if (!waiting.isEmpty()) alarm.at(barrierNanos);
    }

    void refuseAll(Failure failure) {
        while (!waiting.isEmpty()) waiting.remove().read().failed(failure);
    }
}
