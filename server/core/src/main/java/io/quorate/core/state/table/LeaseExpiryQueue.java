package io.quorate.core.state.table;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The deadlines of leases, and the order in which leases expire. When the leader proposes an
 * expiry, {@code CommandExecutor.expireLeases} removes the overdue leases and their keys.
 */
final class LeaseExpiryQueue {

    /**
     * The leases granted to clients. When due, they are expired ahead of keys with a TTL, because
     * another client may be waiting for a lock that such a lease holds.
     */
    private final DeadlineQueue held = new DeadlineQueue();

    /** Leases that have ended, but still have keys to remove. */
    private final DeadlineQueue ending = new DeadlineQueue();

    /** The leases that implement a key's time to live. Each has exactly one key. */
    private final DeadlineQueue ttlKeys = new DeadlineQueue();

    private final List<DeadlineQueue> inOrder = List.of(held, ending, ttlKeys);

    private final long promotedNanos;

    /** {@code promotedNanos} is the replicated clock at the last site promotion; 0 if none. */
    LeaseExpiryQueue(long promotedNanos) {
        this.promotedNanos = promotedNanos;
    }

    /**
     * When a lease expires. A site failover counts as a renewal of each live lease that a client
     * holds, because the failover may have lost that client's latest keep-alives.
     */
    long deadline(long id, LeaseRecord lease) {
        boolean isRenewed = promotedNanos > 0 && !lease.isOfKey(id) && lease.isLive();
        return (isRenewed ? lease.renewed(promotedNanos) : lease).deadline();
    }

    /** Picks one of three deadline queues: for key TTLs, for live leases, or for ended leases. */
    DeadlineQueue of(long id, LeaseRecord lease) {
        if (lease.isOfKey(id)) return ttlKeys;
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

    /**
     * The expired lease to handle next. Leases that clients hold come first, then those whose keys
     * are partly removed, then those that implement a key's time to live.
     */
    Optional<Long> mostUrgent(long now) {
        for (DeadlineQueue kind : inOrder) {
            Optional<DeadlineQueue.Due> first = kind.first(now);
            if (first.isPresent()) return Optional.of(first.get().id());
        }
        return Optional.empty();
    }
}
