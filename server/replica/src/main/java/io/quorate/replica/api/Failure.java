package io.quorate.replica.api;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Refusal;
import io.quorate.core.session.Floor;
import io.quorate.core.store.StoreDamagedException;

import java.util.Optional;

/** Why a request failed. Except with {@link OutcomeUnknown}, the request was not done. */
public sealed interface Failure {

    /** This node is not the leader. The leader is given if this node knows it. */
    record NotLeader(Optional<NodeId> leader) implements Failure {}

    /** A bounded queue is full. Most of these refusals come from {@code AdmissionControl}. */
    record Overloaded(String queue) implements Failure {

        /** New cross-group transactions are refused while a backup takes its snapshots. */
        public static final Overloaded BACKUP = new Overloaded("backup");
    }

    /** An earlier write, which must take effect first, was not done. */
    record OutOfOrder() implements Failure {}

    /** This node has no data to serve yet: it is new, or has seen no commit since it started. */
    record NoState() implements Failure {}

    /** The leader could not confirm the read index in time. */
    record NotConfirmed() implements Failure {}

    /** The read would have to wait for this node's disk, which hangs. */
    record DiskStalled() implements Failure {}

    /** The read asked for a revision that no write has made yet, beyond {@code newest}. */
    record FutureRevision(long revision, long newest) implements Failure {}

    /** The read's revision was compacted. {@code compacted} is the first that can still be read. */
    record Compacted(long revision, long compacted) implements Failure {}

    /** The command exceeds the size limits of the group's current cluster version. */
    record VersionTooOld() implements Failure {}

    /** A put names a lease with an id that only keys' own leases have in this cluster version. */
    record ReservedLease() implements Failure {}

    /** The group's keyspace is loading, and serves no reads. */
    record KeyspaceLoading() implements Failure {}

    /** The request gave up waiting for a key that a cross-group transaction has locked. */
    record KeyLocked() implements Failure {}

    /** The disk is full, so the journal has no space. */
    record NoSpace() implements Failure {}

    /** A failure because members' states differ, or because a state on disk is corrupt. */
    sealed interface DigestFailure extends Failure {}

    /** This node's state is corrupt. The node is replacing that state, and does not serve it. */
    record StateCorrupt() implements DigestFailure {}

    /** The members' states have diverged, and no majority shows which one is right. */
    record StatesDiverged() implements DigestFailure {}

    /**
     * This node has lost its data directory: a member reports that it knew the node with a
     * different one. The node therefore takes no part in the cluster.
     */
    record DiskLost(NodeId knownBy) implements Failure {}

    /**
     * This node is fenced and serves only eventual reads, because another site has taken over or
     * may do so.
     *
     * @param why the reason, worded to follow the node's name, such as "is fenced, because ..."
     */
    record Fenced(String why) implements Failure {}

    record ShuttingDown() implements Failure {}

    /** The write reached the log, so it may have taken effect or may still do so. */
    record OutcomeUnknown(String why) implements Failure {}

    /** A failure that only a read with a session token can have. */
    sealed interface SessionFailure extends Failure {}

    /**
     * The replica did not reach the session's minimum revision ({@code floor}) in time.
     *
     * @param here the replica's own epoch and revision
     * @param better a member that has reached that revision, if one is known
     */
    record Behind(Floor floor, Floor here, Optional<NodeId> better) implements SessionFailure {}

    /** The session token is from another epoch; a restore or site promotion starts a new one. */
    record OtherEpoch(Floor floor, Floor here) implements SessionFailure {}

    /** The read's session token requires a revision that did not exist when the read arrived. */
    record FutureFloor(Floor floor, Floor here) implements SessionFailure {}

    /** A failure specific to membership changes and leadership transfers. */
    sealed interface ChangeFailure extends Failure {}

    /** An earlier change of the membership or of the leader is still under way. */
    record ChangeInProgress() implements ChangeFailure {}

    record InvalidChange(Refusal.InvalidChange refusal) implements ChangeFailure {}

    /** The change would leave too few live voters for a quorum. */
    record WouldLoseQuorum() implements ChangeFailure {}

    /** The change would leave no majority of healthy voters: too many are known to be corrupt. */
    record WouldLoseHealthyMajority() implements ChangeFailure {}

    /** The leadership transfer timed out, so the current leader continues to lead. */
    record TransferTimedOut() implements ChangeFailure {}

    /** The member that was to lead is unhealthy, so the current leader continues to lead. */
    record UnhealthyTransferee(NodeId member, ReplicaHealth health) implements ChangeFailure {}

    static Failure of(Refusal refusal) {
        return switch (refusal) {
            case Refusal.NotLeader notLeader -> new NotLeader(notLeader.leader());
            case Refusal.Overloaded _ -> new Overloaded("log");
            case Refusal.NotConfirmed _ -> new NotConfirmed();
            case Refusal.TransferInProgress _ -> new NotLeader(Optional.empty());
            case Refusal.ChangeInProgress _ -> new ChangeInProgress();
            case Refusal.LeadershipNotBegun _ -> new NotConfirmed();
            case Refusal.InvalidChange invalid -> new InvalidChange(invalid);
            case Refusal.WouldLoseQuorum _ -> new WouldLoseQuorum();
            case Refusal.TransferFailed _ -> new TransferTimedOut();
        };
    }

    /** The failure of a read whose store was closed, or is damaged. */
    static Failure ofStore(IllegalStateException unreadable) {
        return unreadable instanceof StoreDamagedException
                ? new StateCorrupt()
                : new ShuttingDown();
    }
}
