package io.quorate.replica.txn;

import io.quorate.core.Alarm;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.Footprint;
import io.quorate.core.state.txn.LockSet;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReadBarrier;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaObserver;
import io.quorate.replica.api.WriteCallback;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Queues writes at the leader until their keys are unlocked. Safety does not depend on this,
 * because the state machine refuses writes to locked keys anyway.
 *
 * <p>A write that takes locks also waits behind earlier writes and blocked reads of its keys, and
 * behind the removal of expired leases, so that they do not starve. This cannot deadlock. The
 * earlier requests wait only for transactions that hold locks in this group, and those transactions
 * wait only for higher-numbered groups.
 *
 * <p>A write fails after a short wait, so that its caller gets the reason before timing out. If
 * shared locks blocked the write, a retry inherits the write's position in the queue. Without that
 * rule, overlapping shared locks could starve the write.
 */
public final class LockWaitQueue {

    /**
     * The most keys and ranges that all waiting requests may have in total, because every iteration
     * of the event loop scans them all.
     */
    static final int SPANS_MAX = 8_192;

    /** The most keys of a lease that are checked for locks before the lease is revoked. */
    private static final int LEASE_KEYS_MAX = 512;

    /**
     * How long a keyspace deletion may wait for its group to finish and clean up all cross-group
     * transactions. The wait is long, because the cleanup takes several log entries.
     */
    private static final long DELETE_KEYSPACE_WAIT_NANOS = 1_000_000_000;

    /**
     * How long a write that timed out on a lock keeps its place in the queue for its retry. This is
     * longer than a client pauses between attempts.
     */
    static final long PLACE_NANOS = 1_500_000_000;

    /**
     * A write or read that waits for locks. A waiting read delays new locks on its keys.
     *
     * @param write empty for a read
     */
    private record Waiting(Optional<ReplicaInput.Write> write, Footprint keys, long untilNanos) {

        int spans() {
            return Math.max(1, keys.size());
        }
    }

    private final KeyValueMachine state;
    private final ReplicaObserver observer;

    /** The key locks that entries already proposed will take once they are applied. */
    private final LockSet proposed = new LockSet();

    /**
     * Queue positions reserved for refused writes, so that a retry does not start at the back. Maps
     * a write's keys to the time at which the write's reservation ends.
     */
    private final Map<Footprint, Long> places = new LinkedHashMap<>();

    private List<Waiting> waiting = new ArrayList<>();
    private int spans;
    private int requests;
    private long seenVersion;
    private boolean knewAllLocks;
    private boolean hasChanged;

    public LockWaitQueue(KeyValueMachine state, ReplicaObserver observer) {
        this.state = state;
        this.observer = observer;
    }

    public int size() {
        return requests;
    }

    public void add(long nowNanos, ReadBarrier barrier) {
        var keys = Footprint.ofRead(barrier.keys());
        boolean isThere =
                waiting.stream().anyMatch(its -> its.write().isEmpty() && its.keys().equals(keys));
        if (!isThere && spans < SPANS_MAX)
            enqueue(new Waiting(Optional.empty(), keys, nowNanos + WriteCallback.LOCK_WAIT_NANOS));
    }

    private void enqueue(Waiting next) {
        waiting.add(next);
        spans += next.spans();
        if (next.write().isPresent()) requests++;
    }

    /**
     * Takes newly arrived writes, and returns the writes that may be proposed now, in order.
     *
     * @param knowsAllLocks whether this leader has applied the entries of earlier leaders
     */
    public List<ReplicaInput.Write> admit(
            long nowNanos, List<ReplicaInput.Write> arrived, boolean knowsAllLocks) {
        boolean mayBeLocked = !knowsAllLocks && state.txns().wasUsed();
        if (!mayBeLocked && isQuiet() && !anyTakesLocks(arrived)) return arrived;
        hasChanged = false;
        places.values().removeIf(endNanos -> nowNanos - endNanos >= 0);
        var scan = new Scan(nowNanos, mayBeLocked);
        takeAll().forEach(scan::consider);
        for (ReplicaInput.Write write : arrived) {
            Footprint keys = footprint(write.command());
            long waitNanos =
                    keys.deletesKeyspace()
                            ? DELETE_KEYSPACE_WAIT_NANOS
                            : write.callback().lockWaitNanos();
            scan.consider(new Waiting(Optional.of(write), keys, nowNanos + waitNanos));
        }
        seenVersion = state.txns().version();
        knewAllLocks = knowsAllLocks;
        return scan.admitted;
    }

    /**
     * The keys that a command locks or waits for; none if authorization will refuse it anyway. The
     * repeat of an open transaction has none either, or it would wait for its own locks.
     */
    private Footprint footprint(Bytes encoded) {
        Command command = CommandCodec.decode(encoded);
        var none = new Footprint(List.of(), List.of(), false);
        if (CommandCodec.takesLocks(encoded) && state.txns().isRepeat(command)) return none;
        try {
            if (state.denies(command)) return none;
            return command.withoutUser() instanceof Command.RevokeLease revoke
                    ? new Footprint(
                            List.of(), state.keysOfLease(revoke.lease(), LEASE_KEYS_MAX), false)
                    : Footprint.of(command);
        } catch (StoreDamagedException damaged) {
            // The command need not wait, because apply checks the locks again.
            return none;
        }
    }

    private boolean isQuiet() {
        return waiting.isEmpty() && places.isEmpty() && proposed.isEmpty() && state.txns().isIdle();
    }

    private static boolean anyTakesLocks(List<ReplicaInput.Write> writes) {
        for (ReplicaInput.Write write : writes) {
            if (CommandCodec.takesLocks(write.command())) return true;
        }
        return false;
    }

    private List<Waiting> takeAll() {
        List<Waiting> all = waiting;
        waiting = new ArrayList<>();
        spans = 0;
        requests = 0;
        return all;
    }

    /**
     * Called if this node cannot propose. Removes all queued writes, and returns them followed by
     * the writes in {@code arrived}.
     */
    public List<ReplicaInput.Write> drain(List<ReplicaInput.Write> arrived) {
        if (waiting.isEmpty()) return arrived;
        Stream<ReplicaInput.Write> queued = takeAll().stream().flatMap(its -> its.write().stream());
        return Stream.concat(queued, arrived.stream()).toList();
    }

    /** Schedules a queue scan: now if a lock may have been freed, else at the first timeout. */
    public void arm(Alarm alarm, boolean knowsAllLocks) {
        if (waiting.isEmpty()) return;
        if (hasChanged || seenVersion != state.txns().version() || knewAllLocks != knowsAllLocks)
            alarm.atOnce();
        for (Waiting each : waiting) alarm.at(each.untilNanos());
        places.values().forEach(alarm::at);
    }

    /** One pass over the waiting writes and read barriers, oldest first. */
    private final class Scan {

        private final long nowNanos;
        private final boolean mayBeLocked;
        private int placedSpans;
        private final List<ReplicaInput.Write> admitted = new ArrayList<>();
        private final LockSet wanted = new LockSet();
        private final Set<Object> waitingStreams = new LinkedHashSet<>();

        Scan(long nowNanos, boolean mayBeLocked) {
            this.nowNanos = nowNanos;
            this.mayBeLocked = mayBeLocked;
            for (Footprint keys : places.keySet()) {
                wanted.add(keys);
                placedSpans += keys.size();
            }
        }

        void consider(Waiting next) {
            boolean mayWait = nowNanos - next.untilNanos() < 0 && spans + next.spans() <= SPANS_MAX;
            if (next.write().isEmpty()) {
                if (mayWait && isLocked(next.keys())) keep(next);
                return;
            }
            ReplicaInput.Write write = next.write().get();
            boolean takesLocks = CommandCodec.takesLocks(write.command());
            boolean isBlocked =
                    isLocked(next.keys())
                            || (takesLocks && state.delaysExpiry(next.keys()))
                            || waitingStreams.contains(write.callback().order())
                            || (takesLocks
                                    && wanted.conflictsWith(next.keys())
                                    && !places.containsKey(next.keys()));
            if (!write.callback().mayPropose()) {
                refuse(write, new Failure.OutOfOrder());
            } else if (!isBlocked) {
                if (!places.isEmpty() && places.remove(next.keys()) != null) hasChanged = true;
                admitted.add(takesLocks ? holding(next.keys(), write) : write);
            } else if (mayWait) {
                keep(next);
                waitingStreams.add(write.callback().order());
            } else {
                if (meetsOnlySharedLocks(next.keys())) keepPlace(next.keys());
                refuse(write, new Failure.KeyLocked());
            }
        }

        private boolean isLocked(Footprint keys) {
            return (mayBeLocked && keys.size() > 0)
                    || state.txns().blocks(keys)
                    || proposed.conflictsWith(keys);
        }

        private boolean meetsOnlySharedLocks(Footprint keys) {
            if (!state.txns().blocks(keys) || keys.deletesKeyspace()) return false;
            var all = Stream.concat(keys.reads().stream(), keys.writes().stream()).toList();
            return !state.txns().blocks(new Footprint(all, List.of(), false));
        }

        private void keepPlace(Footprint keys) {
            if (!places.containsKey(keys) && placedSpans + keys.size() > SPANS_MAX) return;
            if (places.put(keys, nowNanos + PLACE_NANOS) == null) placedSpans += keys.size();
            wanted.add(keys);
        }

        private void keep(Waiting next) {
            enqueue(next);
            wanted.add(next.keys());
        }

        private void refuse(ReplicaInput.Write write, Failure why) {
            observer.failed(why, 1);
            write.callback().failed(why);
        }
    }

    /** Wraps a write so that its keys count as locked until it is applied or has failed. */
    private ReplicaInput.Write holding(Footprint keys, ReplicaInput.Write write) {
        Runnable unlock = proposed.add(keys);
        return write.whenEnded(() -> {
            unlock.run();
            hasChanged = true;
        });
    }
}
