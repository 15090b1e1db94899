package io.quorate.core.paxos.slot;

import io.quorate.core.paxos.synod.Vote;

/** Consecutive slots that were accepted in the same ballot, and first proposed in the same one. */
public record VoteRun(SlotRange slots, Vote vote) {

    /** The approximate size of a run on the wire. */
    public static final int BYTES = 32;
}
