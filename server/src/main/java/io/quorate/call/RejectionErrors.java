package io.quorate.call;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

/** Translates the state machine's rejections of commands to gRPC statuses. */
public final class RejectionErrors {

    private RejectionErrors() {}

    /** The status for a rejection, which is also reported to a listener. */
    public static StatusRuntimeException status(Rejection objection, CallListener calls) {
        StatusRuntimeException status = status(objection);
        calls.commandRejected(GrpcErrors.detail(GrpcErrors.rpc(status)).getReason().name());
        return status;
    }

    public static StatusRuntimeException status(Rejection objection) {
        return switch (objection) {
            case Rejection.TooManyKeys keys ->
                    tooLarge("the ranges hold more than " + keys.max() + " keys");
            case Rejection.TooManyBytes bytes ->
                    tooLarge("it reads, replaces and deletes more than " + bytes.max() + " bytes");
            case Rejection.Compacted(long revision, long floor) ->
                    GrpcErrors.compacted(
                            "the history before revision "
                                    + revision
                                    + " was already compacted away",
                            floor);
            case Rejection.FutureRevision(long revision, long newest) ->
                    GrpcErrors.futureRevision(revision, newest);
            case Rejection.OfKeyspace ofKeyspace -> KeyspaceErrors.of(ofKeyspace);
            case Rejection.OfUsers ofUsers -> AccessErrors.of(ofUsers);
            case Rejection.UnknownLease lease ->
                    GrpcErrors.status(
                            Code.NOT_FOUND,
                            "lease " + lease.lease() + " does not exist, or has ended; not done",
                            GrpcErrors.notDone(ErrorReason.LEASE_NOT_FOUND));
            case Rejection.StaleFence stale ->
                    GrpcErrors.status(
                            Code.FAILED_PRECONDITION,
                            stale(stale) + "; not done",
                            GrpcErrors.notDone(ErrorReason.FENCE_STALE));
            case Rejection.KeyLocked _ -> GrpcErrors.keyLocked();
            case Rejection.TxnTimedOut(GroupId group) ->
                    GrpcErrors.status(
                            Code.ABORTED,
                            "the transaction was aborted, because group "
                                    + group.value()
                                    + " did not vote in time: it has no majority,"
                                    + " or its keys stayed locked; not done",
                            GrpcErrors.notDone(ErrorReason.TXN_ABORTED));
            case Rejection.LeaseExists lease ->
                    GrpcErrors.status(
                            Code.ALREADY_EXISTS,
                            "lease " + lease.lease() + " already exists; not done",
                            GrpcErrors.notDone(ErrorReason.LEASE_EXISTS));
            case Rejection.TooManyLeases leases ->
                    GrpcErrors.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the cluster already has "
                                    + leases.max()
                                    + " leases, as many as it may; not done",
                            GrpcErrors.notDone(ErrorReason.OVERLOADED)
                                    .setRetryAfterMs(GrpcErrors.RETRY_AFTER_MS));
            case Rejection.UnknownClient client ->
                    GrpcErrors.status(
                            Code.NOT_FOUND,
                            "client "
                                    + client.client()
                                    + " is not registered, or not any more; not done",
                            GrpcErrors.notDone(ErrorReason.CLIENT_UNKNOWN));
            case Rejection.SequenceSkipped skipped ->
                    GrpcErrors.status(
                            Code.ABORTED,
                            "the write with sequence "
                                    + skipped.next()
                                    + " has to come first; not done",
                            GrpcErrors.notDone(ErrorReason.SEQUENCE_SKIPPED)
                                    .setRetryAfterMs(GrpcErrors.RETRY_AFTER_MS));
            case Rejection.SequenceReused other ->
                    GrpcErrors.status(
                            Code.INVALID_ARGUMENT,
                            "another write of this client had sequence "
                                    + other.sequence()
                                    + "; not done",
                            GrpcErrors.notDone(ErrorReason.INVALID));
            case Rejection.TooManyUnacknowledged unanswered ->
                    GrpcErrors.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the client has "
                                    + unanswered.max()
                                    + " unanswered writes, as many as it may; not done",
                            GrpcErrors.notDone(ErrorReason.OVERLOADED)
                                    .setRetryAfterMs(GrpcErrors.RETRY_AFTER_MS));
            case Rejection.TooManyClients clients ->
                    GrpcErrors.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the cluster already has "
                                    + clients.max()
                                    + " registered clients, as many as it may; not done",
                            GrpcErrors.notDone(ErrorReason.OVERLOADED)
                                    .setRetryAfterMs(GrpcErrors.RETRY_AFTER_MS));
            case Rejection.AlreadyAcknowledged answered ->
                    GrpcErrors.status(
                            Code.OUT_OF_RANGE,
                            "the client has confirmed the answer to this write, so the cluster has"
                                    + " dropped it; the lowest sequence with an answer is "
                                    + answered.lowest(),
                            ErrorDetail.newBuilder()
                                    .setReason(ErrorReason.ANSWER_NOT_KEPT)
                                    .setOutcome(OperationOutcome.UNKNOWN));
            case Rejection.ResponseNotCached _ ->
                    GrpcErrors.status(
                            Code.OUT_OF_RANGE,
                            "the write was done before, and its answer was too large to keep",
                            ErrorDetail.newBuilder()
                                    .setReason(ErrorReason.ANSWER_NOT_KEPT)
                                    .setOutcome(OperationOutcome.DONE));
        };
    }

    private static StatusRuntimeException tooLarge(String why) {
        return GrpcErrors.status(
                Code.FAILED_PRECONDITION,
                why + ", too much for one change; not done",
                GrpcErrors.notDone(ErrorReason.TOO_LARGE));
    }

    private static String stale(Rejection.StaleFence stale) {
        String held = "the lock is lost: its key had revision " + stale.expected() + ", and ";
        return stale.found() == 0 ? held + "is gone" : held + "now has revision " + stale.found();
    }
}
