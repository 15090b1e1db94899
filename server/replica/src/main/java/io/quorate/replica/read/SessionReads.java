package io.quorate.replica.read;

import io.quorate.core.Alarm;
import io.quorate.core.session.Floor;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.ReplicaPosition;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Session reads (read-your-writes, monotonic reads) that need a newer revision than this replica
 * has. They wait briefly for the replica to catch up, and then fail so that the client tries
 * another member.
 *
 * <p>The replica also requests a read index for them, to detect invalid session tokens. Once it has
 * applied that index, it has every revision that a client can have seen. So a token with a higher
 * revision cannot come from this cluster in its current epoch.
 */
final class SessionReads {

    /** How many reads may wait. Further ones fail at once, because this member is behind. */
    static final int WAITING_MAX = 4_096;

    /**
     * How long a read may wait for its session's minimum revision. This is less than a client waits
     * before it tries another member.
     */
    static final long WAIT_NANOS_MAX = 500_000_000;

    private record Waiting(long number, long deadlineNanos, ReplicaInput.ReadSession read) {

        static final Comparator<Waiting> LOWEST_FLOOR_FIRST =
                Comparator.<Waiting, Floor>comparing(waiting -> waiting.read().floor())
                        .thenComparingLong(Waiting::number);
    }

    private final ReadServer server;
    private final ReplicaObserver observer;
    private final TreeSet<Waiting> waiting = new TreeSet<>(Waiting.LOWEST_FLOOR_FIRST);
    private long lastNumber;
    private long lastRequested;
    private int rounds;

    /** A lower bound on the deadlines of the waiting reads. */
    private long dueNanos;

    SessionReads(ReadServer server, ReplicaObserver observer) {
        this.server = server;
        this.observer = observer;
    }

    int size() {
        return waiting.size();
    }

    /** How many session reads have had to wait since startup. */
    long waits() {
        return lastNumber;
    }

    /** How many read index requests are in flight. */
    int rounds() {
        return rounds;
    }

    /**
     * Serves a read if the state has reached its session's minimum revision. Otherwise the read
     * waits, unless too many do.
     */
    void submit(long nowNanos, ReplicaInput.ReadSession read) {
        ReplicaPosition here = server.position();
        if (here.epoch() == read.floor().epoch() && server.hasSkipped(read.floor().revision())) {
            read.callback().failed(new Failure.OtherEpoch(read.floor(), here.reached()));
            return;
        }
        if (here.reached().hasReached(read.floor())) {
            server.serve(read.callback(), here);
        } else if (here.reached().isOfLaterEpochThan(read.floor())) {
            read.callback().failed(new Failure.OtherEpoch(read.floor(), here.reached()));
        } else if (waiting.size() >= WAITING_MAX) {
            fail(read);
        } else {
            long wait = Math.min(read.waitNanosMax(), WAIT_NANOS_MAX);
            if (waiting.isEmpty() || wait < dueNanos - nowNanos) dueNanos = nowNanos + wait;
            waiting.add(new Waiting(++lastNumber, nowNanos + wait, read));
        }
    }

    /** One ReadIndex request, shared by all reads that have arrived since the previous request. */
    Optional<ReadCallback> nextRound() {
        if (lastRequested == lastNumber) return Optional.empty();
        lastRequested = lastNumber;
        rounds++;
        return Optional.of(new Round(lastNumber));
    }

    /** Serves the waiting reads whose minimum revisions the state has now reached. */
    void serveReached() {
        Floor here = server.position().reached();
        while (!waiting.isEmpty() && waiting.first().read().floor().compareTo(here) <= 0) {
            Waiting next = waiting.pollFirst();
            if (here.hasReached(next.read().floor())) {
                server.serve(next.read().callback(), server.position());
            } else {
                next.read().callback().failed(new Failure.OtherEpoch(next.read().floor(), here));
            }
        }
    }

    void expire(long nowNanos) {
        if (waiting.isEmpty()) return;
        var next = new Alarm(nowNanos);
        List<Waiting> expired = new ArrayList<>();
        for (Waiting each : waiting) {
            if (nowNanos - each.deadlineNanos() >= 0) expired.add(each);
            else next.at(each.deadlineNanos());
        }
        dueNanos = next.nanos();
        for (Waiting each : expired) {
            waiting.remove(each);
            fail(each.read());
        }
    }

    void arm(Alarm alarm) {
        if (!waiting.isEmpty()) alarm.at(dueNanos);
    }

    private void fail(ReplicaInput.ReadSession read) {
        Floor here = server.position().reached();
        Failure behind = new Failure.Behind(read.floor(), here, server.leader());
        observer.readsFailed(behind, 1);
        read.callback().failed(behind);
    }

    void refuseAll(Failure failure) {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        for (Waiting each : all) each.read().callback().failed(failure);
    }

    /**
     * Fails the reads numbered up to {@code lastOfRound} that still wait after their read index was
     * applied. This replica is now up to date, yet it lacks the revision that these reads demand.
     * So that revision is from another cluster, or from the other side of a restore or failover.
     */
    private void failUnreachable(long lastOfRound) {
        Floor here = server.position().reached();
        for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
            Waiting next = each.next();
            if (next.number() > lastOfRound) continue;
            each.remove();
            Floor floor = next.read().floor();
            ReadCallback callback = next.read().callback();
            if (floor.isOfLaterEpochThan(here))
                callback.failed(new Failure.OtherEpoch(floor, here));
            else callback.failed(new Failure.FutureFloor(floor, here));
        }
    }

    /**
     * A request for a read index, made for the waiting session reads. If the request fails, the
     * reads go on waiting, because this replica may still apply the revisions that they need.
     */
    private final class Round implements ReadCallback {

        private final long lastOfRound;

        Round(long lastOfRound) {
            this.lastOfRound = lastOfRound;
        }

        @Override
        public void serve(KeyValueMachine state, ReplicaPosition standing) {
            rounds--;
            failUnreachable(lastOfRound);
        }

        @Override
        public void failed(Failure failure) {
            rounds--;
        }
    }
}
