package io.quorate.core.paxos.slot;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;

/**
 * A membership and its quorums. It governs the slots after its own log entry, up to and including
 * the next membership entry.
 *
 * @param slot the slot of this membership's log entry. If the node got the membership from the
 *     state machine instead of the log, this value may be higher than the entry's real slot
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
     * Whether a node may lead. Voters may. Right after a membership change replaces the voters, a
     * former voter may too, because it can be the only node that knows of the change.
     */
    public boolean allowsLeader(NodeId node) {
        return quorums.isVoter(node) || (quorums.isLearner(node) && isSwitched());
    }
}
