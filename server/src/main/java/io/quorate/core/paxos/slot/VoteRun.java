package io.quorate.core.paxos.slot;

import io.quorate.core.paxos.synod.Vote;

/** Consecutive slots with equal votes. A whole leadership's values usually make one run. */
public record VoteRun(SlotRange slots, Vote vote) {

    /** The approximate size of a run on the wire. */
    public static final int BYTES = 32;
}
