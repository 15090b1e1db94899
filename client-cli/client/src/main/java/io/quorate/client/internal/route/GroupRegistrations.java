package io.quorate.client.internal.route;

import io.quorate.client.core.Floors;
import io.quorate.client.internal.call.GroupHandle;
import io.quorate.client.internal.call.Registration;
import io.quorate.client.internal.call.SharedLookup;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A client's registrations for exactly-once writes: one with each group that it writes to. Each is
 * made when first needed, and again after the group has forgotten it. Owned by the event loop.
 */
public final class GroupRegistrations {

    private record Place(GroupHandle group, SharedLookup<Registration> registration) {}

    private final Map<Integer, Place> byGroup = new HashMap<>();
    private volatile Optional<Registration> inFirst = Optional.empty();

    /** The client's registration for exactly-once writes in group 1. Thread-safe. */
    public Optional<Registration> inFirst() {
        return inFirst;
    }

    /**
     * Whether the client's registration for exactly-once writes with group 1 exists and has not
     * expired. Thread-safe.
     */
    public boolean isInFirst() {
        return inFirst.isPresent() && !inFirst.get().isExpired();
    }

    SharedLookup<Registration> in(GroupHandle group) {
        Place known = byGroup.get(group.number);
        if (known == null || Registration.hasExpired(known.registration())) {
            byGroup.values().removeIf(place -> place.group().hasEnded());
            byGroup.put(group.number, new Place(group, group.takeRegistration()));
        }
        return byGroup.get(group.number).registration();
    }

    /**
     * If {@code group} is group 1, stores the client's exactly-once registration where any thread
     * can read it. Otherwise does nothing.
     */
    void registered(GroupHandle group, Registration there) {
        if (group.number == Floors.FIRST_GROUP) inFirst = Optional.of(there);
    }
}
