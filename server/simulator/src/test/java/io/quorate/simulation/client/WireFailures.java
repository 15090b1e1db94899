package io.quorate.simulation.client;

import io.quorate.client.core.Input;
import io.quorate.client.core.LeaderHint;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.core.NodeId;
import io.quorate.core.command.Rejection;
import io.quorate.core.session.Floor;
import io.quorate.replica.api.Failure;

import java.util.Optional;

/** A failure as the client's library reads it off the wire. */
public final class WireFailures {

    /** What a client that met a full queue, or no leader, is told to wait. */
    private static final long RETRY_AFTER_NANOS = 20_000_000;

    private WireFailures() {}

    public static Input of(Failure failure) {
        return switch (failure) {
            case Failure.NotLeader(Optional<NodeId> leader) when leader.isPresent() ->
                    refused(Outcome.NOT_DONE, Reason.NOT_LEADER, hint(leader.get()), 0);
            case Failure.NotLeader _ -> notDone(Reason.NO_LEADER, RETRY_AFTER_NANOS);
            case Failure.Overloaded _, Failure.OutOfOrder _ ->
                    notDone(Reason.OVERLOADED, RETRY_AFTER_NANOS);
            case Failure.KeyLocked _ -> notDone(Reason.KEY_LOCKED, RETRY_AFTER_NANOS);
            case Failure.NoState _ -> notDone(Reason.BEHIND, RETRY_AFTER_NANOS);
            case Failure.NotConfirmed _, Failure.DiskStalled _ -> notDone(Reason.NOT_CONFIRMED, 0);
            case Failure.VersionTooOld _ -> notDone(Reason.NOT_CONFIRMED, RETRY_AFTER_NANOS);
            case Failure.FutureRevision _ -> notDone(Reason.FUTURE_REVISION, 0);
            case Failure.Compacted _ -> notDone(Reason.COMPACTED, 0);
            case Failure.Behind(Floor _, Floor _, Optional<NodeId> better)
                    when better.isPresent() ->
                    refused(Outcome.NOT_DONE, Reason.BEHIND, hint(better.get()), 0);
            case Failure.Behind _ -> notDone(Reason.BEHIND, RETRY_AFTER_NANOS);
            case Failure.OtherEpoch _ -> notDone(Reason.OTHER_EPOCH, 0);
            case Failure.FutureFloor _ -> notDone(Reason.FUTURE_FLOOR, 0);
            case Failure.KeyspaceLoading _ -> notDone(Reason.KEYSPACE_LOADING, 0);
            case Failure.ReservedLease _ -> notDone(Reason.INVALID, 0);
            case Failure.NoSpace _ -> notDone(Reason.NO_SPACE, 0);
            case Failure.StateCorrupt _ -> notDone(Reason.STATE_UNSOUND, 0);
            case Failure.StatesDiverged _ -> notDone(Reason.STATES_DIVIDED, RETRY_AFTER_NANOS);
            case Failure.DiskLost _, Failure.Fenced _ ->
                    notDone(Reason.NO_LEADER, RETRY_AFTER_NANOS);
            case Failure.ShuttingDown _ -> notDone(Reason.SHUTTING_DOWN, 0);
            case Failure.ChangeFailure change ->
                    throw new AssertionError("a read or a write fails with " + change);
            case Failure.OutcomeUnknown _ ->
                    refused(Outcome.UNKNOWN, Reason.OUTCOME_UNKNOWN, LeaderHint.NONE, 0);
        };
    }

    /** How the service refuses what the state machine objects to. */
    static Input of(Rejection objection) {
        return switch (objection) {
            case Rejection.UnknownClient _ -> notDone(Reason.CLIENT_UNKNOWN, 0);
            case Rejection.SequenceSkipped _ -> notDone(Reason.SEQUENCE_SKIPPED, RETRY_AFTER_NANOS);
            case Rejection.SequenceReused _ -> notDone(Reason.INVALID, 0);
            case Rejection.AlreadyAcknowledged _ ->
                    refused(Outcome.UNKNOWN, Reason.ANSWER_NOT_KEPT, LeaderHint.NONE, 0);
            case Rejection.ResponseNotCached _ ->
                    refused(Outcome.DONE, Reason.ANSWER_NOT_KEPT, LeaderHint.NONE, 0);
            case Rejection.TooManyUnacknowledged _,
                    Rejection.TooManyClients _,
                    Rejection.TooManyLeases _ ->
                    notDone(Reason.OVERLOADED, RETRY_AFTER_NANOS);
            case Rejection.KeyLocked _ -> notDone(Reason.KEY_LOCKED, RETRY_AFTER_NANOS);
            case Rejection.TxnTimedOut _ -> notDone(Reason.TXN_ABORTED, 0);
            case Rejection.UnknownLease _ -> notDone(Reason.LEASE_NOT_FOUND, 0);
            case Rejection.KeyspaceLoading _ -> notDone(Reason.KEYSPACE_LOADING, 0);
            case Rejection.LoadRefused _ -> notDone(Reason.INVALID, 0);
            case Rejection.LeaseExists _ -> notDone(Reason.LEASE_EXISTS, 0);
            case Rejection.UnknownKeyspace _ -> notDone(Reason.KEYSPACE_NOT_FOUND, 0);
            case Rejection.KeyspaceExists _ -> notDone(Reason.KEYSPACE_EXISTS, 0);
            case Rejection.TooManyKeyspaces _,
                    Rejection.TooManyGroups _,
                    Rejection.KeyspaceFull _ ->
                    notDone(Reason.KEYSPACE_FULL, 0);
            case Rejection.ValueTooLarge _ -> notDone(Reason.INVALID, 0);
            case Rejection.StaleFence _ -> notDone(Reason.FENCE_STALE, 0);
            case Rejection.Compacted _ -> notDone(Reason.COMPACTED, 0);
            case Rejection.FutureRevision _ -> notDone(Reason.FUTURE_REVISION, 0);
            case Rejection.TooManyKeys _, Rejection.TooManyBytes _ -> notDone(Reason.TOO_LARGE, 0);
            case Rejection.OfUsers _ -> throw new AssertionError("anonymous meets " + objection);
        };
    }

    private static Input notDone(Reason reason, long retryAfterNanos) {
        return refused(Outcome.NOT_DONE, reason, LeaderHint.NONE, retryAfterNanos);
    }

    private static Input refused(
            Outcome outcome, Reason reason, LeaderHint hint, long retryAfterNanos) {
        return new Input.Refused(outcome, reason, hint, retryAfterNanos, reason.name());
    }

    private static LeaderHint hint(NodeId leader) {
        return new LeaderHint(leader.node().name(), address(leader.node()));
    }

    /** Where clients find a node. */
    static String address(NodeId node) {
        return node.name() + ":1";
    }
}
