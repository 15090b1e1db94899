package io.quorate.deploy.chaos;

import io.quorate.deploy.Pages;

import java.util.ArrayList;
import java.util.List;

/** One member of a cluster under test, with its addresses and the ways to inject faults. */
interface Member {

    /** Its id, as in n1. */
    String id();

    /** Where clients reach it: host:port. */
    String clientAddress();

    /** A client of its HTTP endpoints. */
    Pages pages();

    /** Whether its process exists. It may be paused. */
    boolean isThere();

    /** Whether its journal has free space, according to its metrics; also true if it does not respond. */
    default boolean hasRoom() {
        return pages().metric("quorate_disk_wal_full") == 0;
    }

    /** One of its counters without labels. Waits for an answer, because silence is not zero. */
    default double counter(String name) {
        List<String> lines = new ArrayList<>();
        Patience.await(
                id() + " shows " + name,
                () ->
                        lines.addAll(
                                pages().page("/metrics").stream()
                                        .flatMap(String::lines)
                                        .filter(line -> line.startsWith(name + " "))
                                        .toList()));
        return Double.parseDouble(lines.getFirst().substring(name.length()));
    }

    /** Injects a fault, and returns when it is in effect. */
    void strike(Blow blow);

    /** Heals an injected fault. Does not wait until the member is ready. */
    void mend(Blow blow);

    /** Its address among the members. */
    String address();

    /** Injects faults into its network. */
    NetworkFaults wires();

    /** From now on no packet of another member reaches it; its own still reach that one. */
    default void deafenTo(Member other) {
        wires().deafenTo(other.address());
    }

    /** Undoes that. */
    default void hearAgain(Member other) {
        wires().hearAgain(other.address());
    }
}
