package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The messages that nodes exchange about their sites. Any of them may be lost or repeated. */
public sealed interface StandbyMessage extends PeerMessage {

    @Override
    default int bytes() {
        return 32;
    }

    /** Whether a node takes part in its groups. */
    enum Mode {
        ACTIVE,
        /** It waits for the promotion of its site. */
        FROZEN,
        /** A promotion has left it out. */
        FENCED
    }

    /** A time on the clock of one process. */
    record Stamp(long process, long nanos) {}

    /**
     * Confirms a heartbeat.
     *
     * @param heldNanos how long ago that heartbeat arrived
     * @param grantNanos for this long, the sender reports to no promotion
     */
    record Echo(Stamp sent, long heldNanos, long grantNanos) {}

    /**
     * Goes to every other node once a period.
     *
     * @param echo of the receiver's last heartbeat
     * @param sitesVersion of the sites on the sender's disk
     * @param epoch that of the last promotion which the sender knows; 0 if there was none
     * @param lagMillis of the sender's replicas, as far as it has measured them
     */
    record Heartbeat(
            Stamp sent,
            Optional<Echo> echo,
            long sitesVersion,
            long epoch,
            Mode mode,
            SortedMap<GroupId, Long> lagMillis)
            implements StandbyMessage {

        @Override
        public int bytes() {
            return 64 + 8 * lagMillis.size();
        }
    }

    /** Tells a relay's origin that its messages arrive. */
    record Delivered() implements StandbyMessage {

        @Override
        public boolean replaces(PeerMessage earlier) {
            return earlier instanceof Delivered;
        }
    }

    /** A plan is chosen. Its voters carry it out, and all other nodes are fenced. */
    record Promoted(PromotionPlan plan) implements StandbyMessage {}

    /** What the coordinator of a promotion asks of the nodes of its site. */
    sealed interface Request extends StandbyMessage {

        /** The epoch that the promotion is to begin. */
        long epoch();
    }

    /** Asks for a {@link Reply}, and changes nothing. */
    record Inspect(long epoch) implements Request {}

    /** Phase 1 of Paxos: the node freezes its logs, and promises a ballot. */
    record Freeze(long epoch, PromotionState.Ballot ballot) implements Request {}

    /** Phase 2 of Paxos. */
    record Accept(PromotionState.Vote vote) implements Request {

        @Override
        public long epoch() {
            return vote.plan().epoch();
        }
    }

    /**
     * The response to each {@link Request}.
     *
     * @param state as it is on the sender's disk
     * @param isFinal whether the sender is frozen, its report can no longer change, and its grants
     *     have ended
     * @param answering the voters of other sites that the sender has heard from lately
     * @param isBusy whether the node that it has made its promise to has asked it lately
     */
    record Reply(
            long epoch,
            PromotionState state,
            NodeReport report,
            boolean isFinal,
            List<NodeId> answering,
            boolean isBusy)
            implements StandbyMessage {

        @Override
        public int bytes() {
            return 512 + report.groups().values().stream().mapToInt(NodeReport.Cut::bytes).sum();
        }
    }
}
