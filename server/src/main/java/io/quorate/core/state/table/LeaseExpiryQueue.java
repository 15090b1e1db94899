package io.quorate.core.state.table;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The deadlines of leases, and the order in which leases expire. {@code
 * CommandExecutor.expireLeases} removes the due ones with their keys, when the leader has proposed
 * it.
 */
final class LeaseExpiryQueue {

    /**
     * Leases that clients were granted. They expire before key TTLs, because another client may be
     * waiting for a lock that depends on one.
     */
    private final DeadlineQueue held = new DeadlineQueue();

    /** Leases that have ended, but still have keys to remove. */
    private final DeadlineQueue ending = new DeadlineQueue();

    /** Leases of a single key with a time to live. */
    private final DeadlineQueue ttlKeys = new DeadlineQueue();

    private final List<DeadlineQueue> inOrder = List.of(held, ending, ttlKeys);

    private final long promotedNanos;

    /** Creates empty queues, given the log time of the last site promotion, or 0. */
    LeaseExpiryQueue(long promotedNanos) {
        this.promotedNanos = promotedNanos;
    }

    /** When a lease expires. A site failover counts as a renewal, as it may lose real ones. */
    long deadline(long id, LeaseRecord lease) {
        boolean isRenewed = promotedNanos > 0 && id < LeaseTable.TTL_LEASE_ID_MIN && lease.isLive();
        return (isRenewed ? lease.renewed(promotedNanos) : lease).deadline();
    }

    /** The queue in which a lease waits for its deadline. */
    DeadlineQueue of(long id, LeaseRecord lease) {
        if (id >= LeaseTable.TTL_LEASE_ID_MIN) return ttlKeys;
        return lease.isLive() ? held : ending;
    }

    /** The earliest deadline; empty if there is none. */
    OptionalLong next() {
        return DeadlineQueue.earlier(
                held.next(), DeadlineQueue.earlier(ending.next(), ttlKeys.next()));
    }

    /** The lease with the earliest deadline, if it is due. */
    Optional<Long> earliest(long now) {
        return inOrder.stream()
                .flatMap(deadlines -> deadlines.first(now).stream())
                .min(DeadlineQueue.Due::compareTo)
                .map(DeadlineQueue.Due::id);
    }

    /** The next due lease: clients' leases first, then partly removed ones, then key TTLs. */
    Optional<Long> mostUrgent(long now) {
        for (DeadlineQueue kind : inOrder) {
            Optional<DeadlineQueue.Due> first = kind.first(now);
            if (first.isPresent()) return Optional.of(first.get().id());
        }
        return Optional.empty();
    }
}
