package io.quorate.core.paxos;

/** Consecutive slots with equal votes. A whole leadership's values usually make one run. */
public record Run(Span slots, Vote vote) {

    /** About what it takes on the wire. */
    static final int BYTES = 32;
}
