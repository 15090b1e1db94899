package io.quorate.core.paxos.slot;

import io.quorate.core.paxos.synod.Vote;

/**
 * Consecutive slots that share one vote: the ballot in which their values were accepted, and the
 * ballot in which those values were first proposed.
 */
public record VoteRun(SlotRange slots, Vote vote) {

    /** The approximate size of a run on the wire. */
    public static final int BYTES = 32;
}
