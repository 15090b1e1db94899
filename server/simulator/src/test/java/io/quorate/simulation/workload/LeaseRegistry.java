package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.replica.Scheduler;
import io.quorate.simulation.check.ClientHistoryCheck;
import io.quorate.simulation.model.LeaseModel;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.Situation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * The leases of a run: which ones callers can put keys under, and the earliest time at which each
 * may expire. That is the time of the request plus the granted TTL, by the fastest clock that a
 * node may have.
 */
public final class LeaseRegistry implements LeaseModel.Listener {

    /** So many of those that were granted last are spoken of: some of them have ended. */
    private static final int KNOWN_MAX = 4;

    /** Ids that are asked for begin here, far above the indexes of entries. */
    private static final long UNUSED_MIN = 1L << 40;

    private final Scheduler scheduler;
    private final LongUnaryOperator asked;
    private final ClientHistoryCheck historyCheck;
    private final CoverageCounts counts;
    private final double fastest;
    private final ArrayDeque<Long> known = new ArrayDeque<>();
    private final Map<Long, Long> promisedUntil = new TreeMap<>();
    private long lastUnused = UNUSED_MIN;

    /**
     * @param asked when the caller of an operation began to ask
     * @param historyCheck is told what leases take with them
     * @param fastest rate of any clock; infinite where clocks jump, and nobody can count on
     *     anything
     */
    public LeaseRegistry(
            Scheduler scheduler,
            LongUnaryOperator asked,
            ClientHistoryCheck historyCheck,
            CoverageCounts counts,
            double fastest) {
        this.scheduler = scheduler;
        this.asked = asked;
        this.historyCheck = historyCheck;
        this.counts = counts;
        this.fastest = fastest;
    }

    /** An id that no lease had. */
    long unused() {
        return ++lastUnused;
    }

    /** A lease is there for others to use. */
    public void granted(long lease) {
        if (known.contains(lease)) return;
        known.add(lease);
        if (known.size() > KNOWN_MAX) known.poll();
    }

    /** One that was granted not long ago; 0 if none was. */
    long any(SplittableRandom random) {
        if (known.isEmpty()) return 0;
        return new ArrayList<>(known).get(random.nextInt(known.size()));
    }

    /** Somebody was answered that a lease lasts so long from when he asked. */
    void answered(long lease, long askedNanos, long leftNanos) {
        promisedUntil.merge(lease, askedNanos + (long) (leftNanos / fastest), Math::max);
    }

    @Override
    public void made(long lease, long operation, long ttlNanos) {
        counts.hit(Situation.KEY_PUT_FOR_A_TIME);
        answered(lease, asked.applyAsLong(operation), ttlNanos);
    }

    @Override
    public void ended(List<Long> leases, LeaseModel.Taken taken) {
        if (leases.size() > 1) counts.hit(Situation.LEASES_ENDED_TOGETHER);
        for (long lease : leases) {
            counts.hit(Situation.LEASE_ENDED);
            long until = promisedUntil.getOrDefault(lease, 0L);
            InvariantViolation.require(
                    scheduler.nowNanos() >= until,
                    "lease %d has ended %d ns before its time",
                    lease,
                    until - scheduler.nowNanos());
        }
        took(taken);
    }

    @Override
    public void revoked(LeaseModel.Taken taken) {
        counts.hit(Situation.LEASE_REVOKED);
        took(taken);
    }

    private void took(LeaseModel.Taken taken) {
        if (taken.ofOthers() > 0) counts.hit(Situation.LEASE_TOOK_A_TENANTS_KEY);
        if (taken.ofGone() > 0) counts.hit(Situation.LEASE_OUTLIVED_A_KEYSPACE);
        List<Bytes> keys = taken.keys();
        if (keys.isEmpty()) return;
        if (keys.size() > 1) counts.hit(Situation.LEASE_TOOK_SEVERAL_KEYS);
        historyCheck.leaseTook(keys, taken.revision());
    }

    @Override
    public void outlivedALeader() {
        counts.hit(Situation.LEASE_OUTLIVED_A_LEADER);
    }
}
