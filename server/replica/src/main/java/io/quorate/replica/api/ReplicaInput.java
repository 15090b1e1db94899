package io.quorate.replica.api;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.access.Accounts;
import io.quorate.core.command.Outcome;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.session.Floor;
import io.quorate.core.state.digest.ScrubScan;
import io.quorate.core.state.mvcc.PurgeRows.PurgePage;
import io.quorate.replica.digest.DigestStatus;
import io.quorate.replica.digest.ScrubReads;
import io.quorate.replica.journal.SegmentBacklog;
import io.quorate.replica.snapshot.SnapshotResult;
import io.quorate.replica.watch.WatchSignal;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.BiConsumer;

/**
 * An input that is queued for a replica: a client request, a peer's message, a tick or a disk
 * result. Both kinds of replica handle it, unless it is a {@link ForGroup} or {@link ForRing}.
 */
public sealed interface ReplicaInput {

    /** An input that only the replica of a consensus group handles. */
    sealed interface ForGroup extends ReplicaInput {}

    /** An input that only the replica of a ring (quorum keyspace) handles. */
    sealed interface ForRing extends ReplicaInput {}

    /**
     * Drops an input that reached the wrong kind of replica, such as an input for a consensus group
     * that reached a ring (quorum keyspace). If the input is a request, the request fails.
     */
    default void discard() {
        if (this instanceof Request request) request.refuse(new Failure.NoState());
    }

    /** A client's request: the only kind of input that an overloaded replica may refuse. */
    sealed interface Request extends ReplicaInput {

        /** Tells the caller that the request was not done, and why. */
        default void refuse(Failure why) {
            switch (this) {
                case Write write -> write.callback().failed(why);
                case Change change -> change.callback().failed(why);
                case Transfer transfer -> transfer.callback().failed(why);
                case RingCall call -> call.callback().failed(why);
                case ReadRequest read -> read.callback().failed(why);
            }
        }
    }

    /** A timer tick, on which the replica checks its deadlines. */
    record Tick() implements ReplicaInput {}

    record FromPeer(NodeId from, PeerMessage message) implements ReplicaInput {}

    /**
     * A peer has completed its handshake; this precedes its first message. A node also reports
     * itself at startup.
     *
     * @param incarnation the random id of the peer's data directory
     * @param clusterVersion the highest {@link io.quorate.core.command.ClusterVersion} that the
     *     peer supports
     */
    record PeerConnected(NodeId node, long incarnation, int clusterVersion)
            implements ReplicaInput {}

    /** The connection on which a peer sends to this node was closed. */
    record PeerClosed(NodeId peer) implements ReplicaInput {}

    /** The journal has fsynced all writes up to this ticket (sequence number). */
    record Persisted(long ticket) implements ReplicaInput {}

    /** Entries read back from the journal. */
    record Fetched(long ticket, List<Entry> entries) implements ReplicaInput {}

    /**
     * This replica's entries pin old segments of the node's shared journal. The replica must flush
     * and release them, even if it writes little itself.
     */
    record JournalBacklog(SegmentBacklog backlog) implements ReplicaInput {}

    /** Whether the journal has free space for new entries. */
    record JournalSpace(boolean hasSpace) implements ReplicaInput {}

    /**
     * Whether the disk is stalled: the journal has free space, but has completed no fsync for a
     * second while records wait. The records are still written if the disk recovers.
     */
    record DiskStall(boolean isStalled) implements ReplicaInput {}

    /** The state machine's state is durable through this entry. */
    record Flushed(LogId durableApplied) implements ReplicaInput {}

    /**
     * The node is about to stop. A quorum keyspace's replica accepts no more writes from peers. A
     * consensus replica no longer accepts leadership transfers.
     */
    record Drain() implements ReplicaInput {}

    /**
     * All members have confirmed that none of them knew this node with another data directory, so
     * it has not lost its disk. A new group may now hold its first election at once.
     */
    record Accepted() implements ForGroup {}

    /** The node is stopping. The replica completes all waiting requests and refuses new ones. */
    record Stop() implements ReplicaInput {}

    /**
     * A command to be replicated, in the state machine's encoding. The caller must validate it
     * first, because nothing checks it after this point.
     */
    record Write(Bytes command, WriteCallback callback) implements Request, ForGroup {

        /** Wraps this write so that an action runs right before its callback gets the result. */
        public Write whenEnded(Runnable action) {
            return new Write(
                    command,
                    new WriteCallback() {
                        @Override
                        public void done(Outcome outcome, ReplicaPosition position) {
                            action.run();
                            callback.done(outcome, position);
                        }

                        @Override
                        public void failed(Failure failure) {
                            action.run();
                            callback.failed(failure);
                        }

                        @Override
                        public boolean mayPropose() {
                            return callback.mayPropose();
                        }

                        @Override
                        public void leadershipEnded() {
                            callback.leadershipEnded();
                        }
                    });
        }
    }

    /** A two-phase commit step. Accepted even under overload, or keys would stay locked. */
    record TxnStep(Write write) implements ForGroup {}

    record Change(MembershipChange change, ChangeCallback callback) implements Request, ForGroup {}

    /** Transfers leadership to {@code to} or, if that is empty, the voter with the longest log. */
    record Transfer(Optional<NodeId> to, ChangeCallback callback) implements Request, ForGroup {}

    /** A read of the state machine, served on the loop once the state is fresh enough for it. */
    sealed interface ReadRequest extends Request, ForGroup {

        ReadCallback callback();
    }

    /** A read of the current state, either linearizable or eventual. */
    record Read(ReadLevel level, ReadCallback callback) implements ReadRequest {}

    /**
     * A read of the state as it was at a revision. The replica serves it as soon as this node has
     * applied that revision.
     *
     * @param revision at least 1. The read fails with {@link Failure.FutureRevision} if no write
     *     has made the revision yet, and with {@link Failure.Compacted} if the revision was
     *     compacted
     */
    record ReadAtRevision(long revision, ReadCallback callback) implements ReadRequest {}

    /**
     * Reads this node's state once the node has applied {@code revision}, which must be at least 1.
     * Fails with {@link Failure.FutureRevision} if no write has created that revision yet.
     */
    record ReadAtLeast(long revision, ReadCallback callback) implements ReadRequest {}

    /**
     * A session's read of this node's current state. It is served as soon as that state includes
     * everything that the session has seen.
     *
     * @param floor the epoch and revision that the state must have reached. The read fails with
     *     {@link Failure.FutureFloor} if no member can have reached them
     * @param waitNanosMax how long the read may wait for the state to catch up; then it fails with
     *     {@link Failure.Behind}
     */
    record ReadSession(Floor floor, long waitNanosMax, ReadCallback callback)
            implements ReadRequest {}

    /**
     * A bounded-staleness read of this node's state. The state must include every write that was
     * acknowledged at least {@code stalenessNanosMax} before the read arrived. The read waits until
     * the node knows that this holds.
     */
    record ReadBounded(long stalenessNanosMax, ReadCallback callback) implements ReadRequest {}

    /** How current a read must be. */
    enum ReadLevel {
        /** The read sees every write that was acknowledged before it arrived. */
        LINEARIZABLE,
        /** The read sees whatever this node has applied, which may be stale. */
        EVENTUAL
    }

    /** A snapshot operation on disk has finished. */
    record FromSnapshotStore(SnapshotResult callback) implements ForGroup {}

    record Scrubbed(ScrubScan scan, ScrubReads.Progress progress) implements ForGroup {}

    /**
     * A request to compare the members' state digests. The callback runs once, on the event loop,
     * after the comparison. It runs at once if too many callers wait, or if this replica's state is
     * corrupt and awaits a snapshot.
     */
    record CheckDigests(BiConsumer<DigestStatus, ReplicaPosition> callback) implements ForGroup {}

    /** The result of reading one page of old versions from the store, in order to purge them. */
    record HistoryRead(Optional<PurgePage> page) implements ForGroup {}

    /** A signal for a watch, such as that its client is ready or has closed it. */
    record FromWatch(WatchSignal signal) implements ForGroup {}

    /** Passes group 1's current users and roles to another group on this node. */
    record RightsUpdate(Accounts accounts) implements ForGroup {}

    /** A request to a quorum keyspace. */
    record RingCall(RingRequest call, RingCallback callback) implements Request, ForRing {}

    /** A cluster update for a quorum keyspace, such as new members. */
    record RingUpdate(ClusterUpdate update) implements ForRing {}

    /**
     * The failure detector's view: the members that are suspected or considered dead; all others
     * respond. Safety must not depend on this guess. Consensus engines use their own timeouts.
     */
    record Liveness(SortedSet<NodeId> suspects, SortedSet<NodeId> dead) implements ForRing {}
}
