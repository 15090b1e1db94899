package io.quorate.core.causal;

/** What a resident asks of the directory. A change that is late or repeated has no effect. */
public sealed interface RingChange {

    /** Replicas that are no members begin to leave, and other members take the free places. */
    record Follow() implements RingChange {}

    /** A new replica has merged the rows of all others. */
    record Joined(int seat) implements RingChange {}

    /** A leaving replica has handed its writes over, or is given up. */
    record Left(int seat) implements RingChange {}
}
