package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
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
        /** The node no longer changes its logs, and waits for its site to be promoted. */
        FROZEN,
        /** A promotion has excluded the node, which serves only eventual reads. */
        FENCED
    }

    /** A reading of one process's monotonic clock, with the random id of that process. */
    record Stamp(long process, long nanos) {}

    /**
     * Acknowledges a heartbeat that arrived {@code heldNanos} ago, and grants a lease: for {@code
     * grantNanos}, the acknowledging node will not help to promote a standby site.
     */
    record Echo(Stamp sent, long heldNanos, long grantNanos) {}

    /**
     * The heartbeat that each node sends to every other once per period.
     *
     * @param echo acknowledges the receiver's last heartbeat
     * @param sitesVersion the version of the assignment of nodes to sites on the sender's disk
     * @param epoch the epoch (failover generation) of the last site promotion that the sender
     *     knows; 0 if there was none
     * @param lagMillis the measured lags of the sender's replicas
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

    /**
     * A node's acknowledgement that it received messages sent through a relay, the node that
     * forwards messages within its site. Goes to the node that first sent the messages.
     */
    record Delivered() implements StandbyMessage {

        @Override
        public boolean replaces(PeerMessage earlier) {
            return earlier instanceof Delivered;
        }
    }

    /** Announces the chosen promotion plan. The new voters apply it; all other nodes are fenced. */
    record Promoted(PromotionPlan plan) implements StandbyMessage {}

    /**
     * Asks a node to send the entries of a Paxos group between two indexes to the node whose log is
     * to go on. Exists since cluster version 10.
     */
    record SendTail(long epoch, GroupId group, long from, long to, NodeId receiver)
            implements StandbyMessage {}

    /** The first of the entries that a {@link SendTail} asks for. */
    record TailEntries(long epoch, GroupId group, List<LogTail.Accepted> entries)
            implements StandbyMessage {

        @Override
        public int bytes() {
            return 32 + entries.stream().mapToInt(its -> its.entry().bytes()).sum();
        }
    }

    /** What the coordinator of a promotion asks of the nodes of its site. */
    sealed interface Request extends StandbyMessage {

        /**
         * The epoch that starts if this site is promoted. Each promotion or restore raises the
         * epoch.
         */
        long epoch();
    }

    /** Asks a node for its status, as a {@link Reply}. Changes nothing. */
    record Inspect(long epoch) implements Request {}

    /** Paxos phase 1 of a site promotion: the node freezes its logs and promises a ballot. */
    record Freeze(long epoch, PromotionState.Ballot ballot) implements Request {}

    /** Phase 2 of Paxos: asks the node to accept a promotion plan. */
    record Accept(PromotionState.Vote vote) implements Request {

        @Override
        public long epoch() {
            return vote.plan().epoch();
        }
    }

    /**
     * The response to each {@link Request}.
     *
     * @param state the promotion state on the sender's disk
     * @param isFinal whether the sender has frozen its logs, only {@link TailEntries} can change
     *     its report, and the leases that it granted have expired
     * @param answering the voters of other sites that the sender has heard from recently
     * @param isBusy whether the sender has promised a ballot to a promotion coordinator that was
     *     recently active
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
            return 512
                    + 64 * report.placed().size()
                    + 128 * report.directory().map(its -> its.locations().size()).orElse(0)
                    + 32
                            * report.tails().values().stream()
                                    .mapToInt(its -> 1 + its.runs().size())
                                    .sum()
                    + 16 * report.removed().values().stream().mapToInt(List::size).sum()
                    + report.groups().values().stream().mapToInt(NodeReport.Cut::bytes).sum();
        }
    }
}
