package io.quorate.client;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The registrations of a client that writes exactly once: one with each group that it writes to,
 * made when it is first needed. Owned by the event loop.
 */
final class Enrolment {

    private final Map<Integer, Inquiry<Registration>> byGroup = new HashMap<>();
    private volatile Optional<Registration> inFirst = Optional.empty();

    /** The registration with group 1, if it is made. May be called from any thread. */
    Optional<Registration> inFirst() {
        return inFirst;
    }

    Inquiry<Registration> in(Group group) {
        return byGroup.computeIfAbsent(group.number(), number -> group.registrations().take());
    }

    /** A call has got the registration with a group. */
    void registered(Group group, Registration there) {
        if (group.number() == Groups.FIRST) inFirst = Optional.of(there);
    }
}
