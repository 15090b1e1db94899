package io.quorate.core.paxos.slot;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Membership;
import io.quorate.core.vote.Quorums;

/**
 * A membership, which decides all slots above its own up to and including the next membership's.
 *
 * @param slot its own, or a later one if the node knows it only from its state
 */
public record Configuration(long slot, Members members, Membership quorums) {

    public Configuration(long slot, Members members) {
        this(slot, members, Quorums.of(members));
    }

    public static Configuration of(Entry value) {
        return new Configuration(value.index(), Members.of(value));
    }

    /** Whether the new voters of a change decide already, and the old ones have not left yet. */
    public boolean isSwitched() {
        return members.isChanging() && members.voters().equals(members.nextVoters());
    }

    /**
     * After a switch, a former voter may be the only node that knows of it. So it may still lead.
     */
    public boolean allowsLeader(NodeId node) {
        return quorums.isVoter(node) || (quorums.isLearner(node) && isSwitched());
    }
}
