package io.quorate.client;

import java.util.List;
import java.util.OptionalInt;

/**
 * A change of a quorum keyspace's replica count, R, W or replicas. An empty field leaves its
 * setting unchanged, with one exception. If the count changes and R or W was a majority of the old
 * count, it becomes a majority of the new count.
 *
 * @param replicas the voting members that should hold the copies; if empty, the cluster chooses
 */
public record RingAlteration(
        OptionalInt copies, OptionalInt r, OptionalInt w, List<String> replicas) {

    /** An alteration that changes nothing. */
    public static final RingAlteration NONE =
            new RingAlteration(
                    OptionalInt.empty(), OptionalInt.empty(), OptionalInt.empty(), List.of());

    /** Copies the list. */
    public RingAlteration {
        replicas = List.copyOf(replicas);
    }

    /** A copy with this number of replicas. */
    public RingAlteration withCopies(int number) {
        return new RingAlteration(OptionalInt.of(number), r, w, replicas);
    }

    /** A copy with the default read quorum R. */
    public RingAlteration withR(int number) {
        return new RingAlteration(copies, OptionalInt.of(number), w, replicas);
    }

    /** A copy with the default write quorum W. */
    public RingAlteration withW(int number) {
        return new RingAlteration(copies, r, OptionalInt.of(number), replicas);
    }

    /** A copy that places the replicas on these members. */
    public RingAlteration withReplicas(List<String> members) {
        return new RingAlteration(copies, r, w, members);
    }
}
