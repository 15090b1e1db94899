package io.quorate.deploy.chaos;

import io.quorate.deploy.harness.NodeHttpClient;
import io.quorate.deploy.harness.Polling;

import java.util.ArrayList;
import java.util.List;

/** One member of a cluster under test, with its addresses and the ways to inject faults. */
interface ChaosMember {

    /** Its id, as in n1. */
    String id();

    /** Where clients reach it: host:port. */
    String clientAddress();

    /** A client of its HTTP endpoints. */
    NodeHttpClient http();

    /** Whether its process exists. It may be paused. */
    boolean isAlive();

    /**
     * Whether its journal has free space, according to its metrics; also true if it does not
     * respond.
     */
    default boolean hasFreeSpace() {
        return http().metric("quorate_disk_wal_full") == 0;
    }

    /** One of its counters without labels. Waits for an answer, because silence is not zero. */
    default double counter(String name) {
        List<String> lines = new ArrayList<>();
        Polling.await(
                id() + " shows " + name,
                () ->
                        lines.addAll(
                                http().page("/metrics").stream()
                                        .flatMap(String::lines)
                                        .filter(line -> line.startsWith(name + " "))
                                        .toList()));
        return Double.parseDouble(lines.getFirst().substring(name.length()));
    }

    /** Injects a fault, and returns when it is in effect. */
    void inject(FaultType type);

    /** Heals an injected fault. Does not wait until the member is ready. */
    void heal(FaultType type);

    /** Its address among the members. */
    String address();

    /** Injects faults into its network. */
    NetworkFaults networkFaults();

    /** From now on no packet of another member reaches it; its own still reach that one. */
    default void dropPacketsFrom(ChaosMember other) {
        networkFaults().dropPacketsFrom(other.address());
    }

    /** Undoes that. */
    default void acceptPacketsFrom(ChaosMember other) {
        networkFaults().acceptPacketsFrom(other.address());
    }
}
