package io.quorate.deploy.chaos;

import io.quorate.deploy.Pages;

import java.util.ArrayList;
import java.util.List;

/** One member of a cluster under test, as whoever tests it reaches and harms it. */
interface Member {

    /** Its id, as in n1. */
    String id();

    /** Where clients reach it: host:port. */
    String clientAddress();

    /** Its pages. */
    Pages pages();

    /** Whether its process is there, if only paused. */
    boolean isThere();

    /** Whether its journal has room, by its own account; also if it gives none. */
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

    /** Deals a blow, and returns when it has come about. */
    void strike(Blow blow);

    /** Undoes a blow that was dealt; does not wait until the member is of use. */
    void mend(Blow blow);

    /** Its address among the members. */
    String address();

    /** What can befall its network. */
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
