package io.quorate.replica.digest;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestVerdict;

import java.util.SortedSet;

/** An event of corruption checking, for logs and metrics. */
public sealed interface DigestEvent {

    /** The members' digests were compared. Emitted again periodically while the verdict holds. */
    record Compared(long index, DigestVerdict verdict) implements DigestEvent {}

    /**
     * This node's state is corrupt and quarantined: the node no longer serves it. {@code majority}
     * lists the members that can supply a correct state, or is empty if none are known.
     */
    record Quarantined(SortedSet<NodeId> majority) implements DigestEvent {}

    /** A file of the store is damaged, and the state is quarantined until it is replaced. */
    record Damaged(String damage) implements DigestEvent {}

    /** This node replaced its state with a correct one. */
    record Replaced() implements DigestEvent {}

    /** The quarantine is lifted: a scrub after a restart found all suspected rows intact. */
    record Cleared() implements DigestEvent {}

    /**
     * A scrub, which reads the whole store to find corruption, has ended. It read {@code bytes} in
     * {@code nanos}.
     */
    record Scrubbed(long bytes, long nanos, Result result) implements DigestEvent {}

    enum Result {
        /** The scrub found no corrupt row. */
        INTACT,
        CORRUPT,
        /** A snapshot replaced the state before the scrub (scan for corrupt rows) ended. */
        ABORTED
    }
}
