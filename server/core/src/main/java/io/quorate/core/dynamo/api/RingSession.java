package io.quorate.core.dynamo.api;

import io.quorate.core.causal.DotSet;

import java.util.Collections;
import java.util.Set;

/**
 * The writes that a session has read and made in one keyspace, and the guarantees that it wants
 * (Terry and others, "Session Guarantees for Weakly Consistent Replicated Data", 1994, section 5).
 * Two states of a session are merged by taking the unions of their sets.
 */
public record RingSession(DotSet read, DotSet written, Set<Guarantee> guarantees) {

    /** The empty session, for requests that have none. */
    public static final RingSession NONE =
            new RingSession(DotSet.NONE, DotSet.NONE, Collections.emptySet());

    public enum Guarantee {
        READ_YOUR_WRITES,
        MONOTONIC_READS,
        MONOTONIC_WRITES,
        WRITES_FOLLOW_READS
    }

    /** The writes that a read must see. Each must be on at least one responding replica. */
    public DotSet requiredForRead() {
        return ifGuaranteed(Guarantee.READ_YOUR_WRITES, written)
                .with(ifGuaranteed(Guarantee.MONOTONIC_READS, read));
    }

    /** The writes that a coordinator must have before it accepts this session's write. */
    public DotSet requiredForWrite() {
        return ifGuaranteed(Guarantee.MONOTONIC_WRITES, written)
                .with(ifGuaranteed(Guarantee.WRITES_FOLLOW_READS, read));
    }

    private DotSet ifGuaranteed(Guarantee guarantee, DotSet floor) {
        return guarantees.contains(guarantee) ? floor : DotSet.NONE;
    }

    public RingSession withRead(DotSet more) {
        return new RingSession(read.with(more), written, guarantees);
    }

    public RingSession withWritten(DotSet more) {
        return new RingSession(read, written.with(more), guarantees);
    }

    int bytes() {
        return read.bytes() + written.bytes();
    }
}
