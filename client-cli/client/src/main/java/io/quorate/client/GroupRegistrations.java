package io.quorate.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A client's registrations for exactly-once writes: one with each group that it writes to. Each is
 * made when first needed, and again after the group has forgotten it. Owned by the event loop.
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

    /** Remembers an exactly-once registration if it is with group 1, and ignores any other. */
    void registered(GroupContext group, Registration there) {
        if (group.number() == Groups.FIRST) inFirst = Optional.of(there);
    }
}
