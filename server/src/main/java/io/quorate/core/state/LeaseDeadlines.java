package io.quorate.core.state;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The deadlines of leases, and the order in which leases expire. */
final class LeaseDeadlines {

    /** Leases that clients hold. They end first, because another client may wait for a lock. */
    private final Deadlines held = new Deadlines();

    /** Leases of clients that have ended, but had more keys than one entry could remove. */
    private final Deadlines ending = new Deadlines();

    /** Leases of a single key with a time to live. */
    private final Deadlines ofOneKey = new Deadlines();

    private final List<Deadlines> inOrder = List.of(held, ending, ofOneKey);

    private Deadlines of(long id, Lease lease) {
        if (id >= LeaseTable.OF_ONE_KEY_MIN) return ofOneKey;
        return lease.isLive() ? held : ending;
    }

    void add(long id, Lease lease) {
        of(id, lease).add(id, lease.deadline());
    }

    void remove(long id, Lease lease) {
        of(id, lease).remove(id, lease.deadline());
    }

    /** The earliest deadline; empty if there is none. */
    OptionalLong next() {
        return Deadlines.earlier(held.next(), Deadlines.earlier(ending.next(), ofOneKey.next()));
    }

    /** The lease with the earliest deadline, if it is due. */
    Optional<Long> earliest(long now) {
        return inOrder.stream()
                .flatMap(deadlines -> deadlines.first(now).stream())
                .min(Deadlines.Due::compareTo)
                .map(Deadlines.Due::id);
    }

    /**
     * The due lease that should end next. A kind of lease never waits for the many of a less urgent
     * kind.
     */
    Optional<Long> mostUrgent(long now) {
        for (Deadlines kind : inOrder) {
            Optional<Deadlines.Due> first = kind.first(now);
            if (first.isPresent()) return Optional.of(first.get().id());
        }
        return Optional.empty();
    }
}
