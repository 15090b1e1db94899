package io.quorate.core.paxos.slot;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;

/**
 * A membership and its quorums. It governs the slots after its own entry, up to and including the
 * next membership entry.
 *
 * @param slot the slot of its entry, or a later one if the node knows it only from the state
 *     machine
 */
public record Configuration(long slot, Members members, Quorums quorums) {

    public Configuration(long slot, Members members) {
        this(slot, members, Quorums.of(members));
    }

    public static Configuration of(Entry value) {
        return new Configuration(value.index(), Members.of(value));
    }

    /** Whether the new voters have taken over, but the old ones are still members, as learners. */
    public boolean isSwitched() {
        return members.isChanging() && members.voters().equals(members.nextVoters());
    }

    /**
     * Whether a node may lead. Right after the voters have switched, a former voter still may,
     * because it can be the only node that knows of the switch.
     */
    public boolean allowsLeader(NodeId node) {
        return quorums.isVoter(node) || (quorums.isLearner(node) && isSwitched());
    }
}
