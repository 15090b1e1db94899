package io.quorate.fake;

import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

/** What a member does with one request. */
public sealed interface Behaviour {

    /** Serves it, so that a later request gets the next behaviour. */
    record Serve() implements Behaviour {}

    /** Refuses, in the protocol's words; names a leader if one is given. */
    record Refuse(ErrorReason reason, OperationOutcome outcome, String leaderAddress, long retryMs)
            implements Behaviour {}

    /** Fails with a bare gRPC status, as a broken handler does. */
    record FailPlainly(io.grpc.Status status) implements Behaviour {}

    /** Resets the connection before it takes effect. */
    record Cut() implements Behaviour {}

    /** Takes effect, then resets the connection in place of a response. */
    record ServeAndCut() implements Behaviour {}

    /** Takes effect, but no response ever comes. */
    record ServeAndStaySilent() implements Behaviour {}

    /** Of a range: sends the first page, then resets the connection. */
    record PageAndCut() implements Behaviour {}

    /** Leaves the outcome of a write unknown, and the connection open. */
    static Behaviour loseTrack() {
        return new FailPlainly(io.grpc.Status.INTERNAL);
    }

    static Behaviour refuse(ErrorReason reason) {
        return new Refuse(reason, OperationOutcome.NOT_DONE, "", 0);
    }
}
