package io.quorate.core.dynamo;

import io.quorate.core.causal.Dots;

import java.util.Collections;
import java.util.Set;

/**
 * What a session has seen of one keyspace, and what it asks for (Terry and others, "Session
 * Guarantees for Weakly Consistent Replicated Data", 1994, section 5). Two states of a session join
 * by the unions of their sets.
 */
public record Session(Dots read, Dots written, Set<Guarantee> guarantees) {

    /** That of a request outside of any session. */
    public static final Session NONE = new Session(Dots.NONE, Dots.NONE, Collections.emptySet());

    public enum Guarantee {
        READ_YOUR_WRITES,
        MONOTONIC_READS,
        MONOTONIC_WRITES,
        WRITES_FOLLOW_READS
    }

    /** What the replicas that answer a read must have between them. */
    Dots demandOfRead() {
        return under(Guarantee.READ_YOUR_WRITES, written)
                .with(under(Guarantee.MONOTONIC_READS, read));
    }

    /** What the coordinator of a write must have. */
    Dots demandOfWrite() {
        return under(Guarantee.MONOTONIC_WRITES, written)
                .with(under(Guarantee.WRITES_FOLLOW_READS, read));
    }

    private Dots under(Guarantee guarantee, Dots floor) {
        return guarantees.contains(guarantee) ? floor : Dots.NONE;
    }

    Session havingRead(Dots more) {
        return new Session(read.with(more), written, guarantees);
    }

    Session havingWritten(Dots more) {
        return new Session(read, written.with(more), guarantees);
    }

    int bytes() {
        return read.bytes() + written.bytes();
    }
}
