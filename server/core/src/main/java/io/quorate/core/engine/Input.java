package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/** An input to an engine. */
public sealed interface Input {

    /** Time has passed. The driver sends this when {@link Engine#wakeNanos} is reached. */
    record Tick() implements Input {}

    /** A peer's message arrived. The network may lose, delay, repeat and reorder messages. */
    record Received(NodeId from, PeerMessage message) implements Input {}

    /**
     * Commands to add to the log: all those of one event loop iteration. The engine takes them in
     * order; if it refuses one, it refuses all that follow.
     */
    record Propose(List<Proposal> proposals) implements Input {}

    /**
     * Asks for a read index for the linearizable reads of one event loop iteration. The response
     * repeats the ticket, a request id that is never used twice.
     */
    record Read(long ticket) implements Input {}

    /** The journal write with this ticket (sequence number) and all earlier ones are durable. */
    record Persisted(long ticket) implements Input {}

    /** The state machine has applied everything up to this index. */
    record Applied(long index) implements Input {}

    /**
     * The node has discarded its state machine, for example because it was corrupt. Nothing is
     * applied until {@link SnapshotInstalled} reports a replacement. The engine then emits the
     * entries after the snapshot again.
     */
    record StateDiscarded() implements Input {}

    /**
     * The response to {@link Effect.FetchEntries}. The entries are contiguous from the requested
     * index; fewer than requested, or none, if the journal does not hold them.
     */
    record Fetched(long ticket, List<Entry> entries) implements Input {}

    /**
     * The response to {@link Effect.SendSnapshot}.
     *
     * @param base the last entry that the member has durably applied; empty if the transfer failed,
     *     in which case the engine may ask again
     */
    record SnapshotEnded(NodeId to, Optional<LogId> base) implements Input {}

    /**
     * A snapshot has durably replaced this node's state machine. The snapshot includes all entries
     * up to {@code base}, so they are committed. No {@link Applied} will follow for them.
     *
     * @param base the snapshot's last entry; later than every entry that this node had applied
     * @param members the membership in the snapshot; empty if no entry up to {@code base} ever
     *     changed the membership
     */
    record SnapshotInstalled(LogId base, Members members) implements Input {}

    /**
     * A peer has connected and identified itself. At startup, this node also reports itself. The
     * incarnation is the id of the node's data directory, never 0.
     */
    record NodeIdentified(NodeId node, long incarnation) implements Input {}

    /** The connection on which this peer sends to us was closed. */
    record ConnectionClosed(NodeId peer) implements Input {}

    /**
     * A caller requests a membership change; the engine chooses the steps. It responds with {@link
     * Effect.Reconfigured} or {@link Effect.RefuseRequest}. If only {@link Effect.LeadershipEnded}
     * comes, the outcome is unknown.
     *
     * @param request the request id, from the same sequence as those of proposals
     */
    record Reconfigure(long request, TargetMembership target) implements Input {}

    /**
     * A caller requests a leadership transfer. The engine responds with {@link Effect.Transferred}
     * or {@link Effect.RefuseRequest}.
     *
     * @param request the request id, from the same sequence as those of proposals
     * @param to the voter that is to lead; if empty, the one whose log is longest
     */
    record TransferLeadership(long request, Optional<NodeId> to) implements Input {}

    /**
     * Tells the leader to step down without a successor, and to let other nodes campaign first. The
     * engine ignores this input if the other voters alone cannot form a quorum.
     */
    record Resign() implements Input {}

    /**
     * Sets the nodes that should not lead. A leader does not transfer leadership to them. If this
     * node is among them, it does not campaign, even when asked to, but it still votes.
     */
    record Unhealthy(SortedSet<NodeId> nodes) implements Input {}

    /**
     * The group has just been created, so it has no leader yet. The node starts an election soon,
     * unless it may have granted a leader lease that has not expired.
     */
    record GroupCreated() implements Input {}

    /**
     * Makes a leader send its commit index at once, not after the usual few milliseconds, because
     * other members are waiting for it.
     */
    record AnnounceCommit() implements Input {}

    /** Lets a leader confirm reads by {@link LeadershipCheck}, which all members now understand. */
    record AllowLeadershipChecks() implements Input {}

    /**
     * Extends the election timeout by this much, for a slow cluster. The extension applies to
     * timers that are already running, but not to leader leases.
     */
    record TimeoutSlack(long nanos) implements Input {}

    /** The last input of an event loop iteration. The engine emits the effects that it gathered. */
    record TurnEnds() implements Input {}
}
