package io.quorate.core.dynamo;

import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;

import java.util.function.Consumer;

/** The validated options of a request, its deadline, and the callback for its reply. */
record CallContext(
        int quorum,
        long deadlineNanos,
        RingSession session,
        long sessionWaitNanos,
        boolean needsContext,
        Consumer<RingReply> callback) {

    CallContext {
        sessionWaitNanos = Math.clamp(sessionWaitNanos, 0, RingRequest.SESSION_WAIT_NANOS);
    }

    /** How much longer the request may wait for the writes that its session must see. */
    long sessionNanosLeft(Timers timers) {
        return Math.min(sessionWaitNanos, nanosLeft(timers));
    }

    long nanosLeft(Timers timers) {
        return Math.max(0, deadlineNanos - timers.nowNanos());
    }

    void complete(RingReply reply) {
        callback.accept(reply);
    }

    /** The context for one step of this request, with its own deadline, session and callback. */
    CallContext with(long stepDeadlineNanos, RingSession stepSession, Consumer<RingReply> then) {
        return new CallContext(
                quorum, stepDeadlineNanos, stepSession, sessionWaitNanos, needsContext, then);
    }
}
