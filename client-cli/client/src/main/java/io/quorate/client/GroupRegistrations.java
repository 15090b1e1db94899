package io.quorate.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The registrations of a client that writes exactly once: one with each group that it writes to,
 * made when it is first needed, and again after the group has forgotten it. Owned by the event
 * loop.
 */
final class GroupRegistrations {

    private record Place(GroupContext group, SharedLookup<Registration> registration) {}

    private final Map<Integer, Place> byGroup = new HashMap<>();
    private volatile Optional<Registration> inFirst = Optional.empty();

    /** The registration with group 1, if it is made. May be called from any thread. */
    Optional<Registration> inFirst() {
        return inFirst;
    }

    /** Whether the client has an unexpired registration with group 1. Thread-safe. */
    boolean isInFirst() {
        return inFirst.isPresent() && !inFirst.get().isExpired();
    }

    SharedLookup<Registration> in(GroupContext group) {
        Place known = byGroup.get(group.number());
        if (known == null
                || known.registration().known().filter(Registration::isExpired).isPresent()) {
            byGroup.values().removeIf(place -> place.group().hasEnded());
            byGroup.put(group.number(), new Place(group, group.registrations().take()));
        }
        return byGroup.get(group.number()).registration();
    }

    /** Records a registration that a call obtained, if it is the one with group 1. */
    void registered(GroupContext group, Registration there) {
        if (group.number() == Groups.FIRST) inFirst = Optional.of(there);
    }
}
