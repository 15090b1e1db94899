package io.quorate.adapter.grpc.call;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.quorate.core.command.Objection;
import io.quorate.v1.ErrorDetail;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

/** Translates the state machine's rejections of commands to gRPC statuses. */
public final class Objections {

    private Objections() {}

    /** The status for a rejection, which is also reported to a listener. */
    public static StatusRuntimeException status(Objection objection, CallListener calls) {
        StatusRuntimeException status = status(objection);
        calls.objected(Failures.detail(Failures.rpc(status)).getReason().name());
        return status;
    }

    public static StatusRuntimeException status(Objection objection) {
        return switch (objection) {
            case Objection.TooManyKeys keys ->
                    tooLarge("the ranges hold more than " + keys.max() + " keys");
            case Objection.TooManyBytes bytes ->
                    tooLarge("it reads, replaces and deletes more than " + bytes.max() + " bytes");
            case Objection.Compacted(long revision, long floor) ->
                    Failures.compacted(
                            "the history before revision "
                                    + revision
                                    + " was already compacted away",
                            floor);
            case Objection.FutureRevision(long revision, long newest) ->
                    Failures.futureRevision(revision, newest);
            case Objection.OfKeyspace ofKeyspace -> KeyspaceFailures.of(ofKeyspace);
            case Objection.UnknownLease lease ->
                    Failures.status(
                            Code.NOT_FOUND,
                            "lease " + lease.lease() + " does not exist, or has ended; not done",
                            Failures.notDone(ErrorReason.LEASE_NOT_FOUND));
            case Objection.StaleFence stale ->
                    Failures.status(
                            Code.FAILED_PRECONDITION,
                            stale(stale) + "; not done",
                            Failures.notDone(ErrorReason.FENCE_STALE));
            case Objection.LeaseExists lease ->
                    Failures.status(
                            Code.ALREADY_EXISTS,
                            "lease " + lease.lease() + " already exists; not done",
                            Failures.notDone(ErrorReason.LEASE_EXISTS));
            case Objection.TooManyLeases leases ->
                    Failures.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the cluster already has "
                                    + leases.max()
                                    + " leases, as many as it may; not done",
                            Failures.notDone(ErrorReason.OVERLOADED)
                                    .setRetryAfterMs(Failures.RETRY_AFTER_MS));
            case Objection.UnknownClient client ->
                    Failures.status(
                            Code.NOT_FOUND,
                            "client "
                                    + client.client()
                                    + " is not registered, or not any more; not done",
                            Failures.notDone(ErrorReason.CLIENT_UNKNOWN));
            case Objection.SequenceSkipped skipped ->
                    Failures.status(
                            Code.ABORTED,
                            "the write with sequence "
                                    + skipped.next()
                                    + " has to come first; not done",
                            Failures.notDone(ErrorReason.SEQUENCE_SKIPPED)
                                    .setRetryAfterMs(Failures.RETRY_AFTER_MS));
            case Objection.OtherChange other ->
                    Failures.status(
                            Code.INVALID_ARGUMENT,
                            "another write of this client had sequence "
                                    + other.sequence()
                                    + "; not done",
                            Failures.notDone(ErrorReason.INVALID));
            case Objection.TooManyUnanswered unanswered ->
                    Failures.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the client has "
                                    + unanswered.max()
                                    + " unanswered writes, as many as it may; not done",
                            Failures.notDone(ErrorReason.OVERLOADED)
                                    .setRetryAfterMs(Failures.RETRY_AFTER_MS));
            case Objection.TooManyClients clients ->
                    Failures.status(
                            Code.RESOURCE_EXHAUSTED,
                            "the cluster already has "
                                    + clients.max()
                                    + " registered clients, as many as it may; not done",
                            Failures.notDone(ErrorReason.OVERLOADED)
                                    .setRetryAfterMs(Failures.RETRY_AFTER_MS));
            case Objection.AlreadyAnswered answered ->
                    Failures.status(
                            Code.OUT_OF_RANGE,
                            "the client has confirmed the answer to this write, so the cluster has"
                                    + " dropped it; the lowest sequence with an answer is "
                                    + answered.lowest(),
                            ErrorDetail.newBuilder()
                                    .setReason(ErrorReason.ANSWER_NOT_KEPT)
                                    .setOutcome(OperationOutcome.UNKNOWN));
            case Objection.AnswerNotKept _ ->
                    Failures.status(
                            Code.OUT_OF_RANGE,
                            "the write was done before, and its answer was too large to keep",
                            ErrorDetail.newBuilder()
                                    .setReason(ErrorReason.ANSWER_NOT_KEPT)
                                    .setOutcome(OperationOutcome.DONE));
        };
    }

    private static StatusRuntimeException tooLarge(String why) {
        return Failures.status(
                Code.FAILED_PRECONDITION,
                why + ", too much for one change; not done",
                Failures.notDone(ErrorReason.TOO_LARGE));
    }

    private static String stale(Objection.StaleFence stale) {
        String held = "the lock is lost: its key had revision " + stale.asked() + ", and ";
        return stale.found() == 0 ? held + "is gone" : held + "now has revision " + stale.found();
    }
}
