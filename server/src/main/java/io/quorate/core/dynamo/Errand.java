package io.quorate.core.dynamo;

import java.util.function.Consumer;

/** The validated options of a request, its deadline, and the callback for its reply. */
record Errand(
        int quorum,
        long deadlineNanos,
        Session session,
        long sessionWaitNanos,
        Consumer<Reply> answer) {

    Errand {
        sessionWaitNanos = Math.clamp(sessionWaitNanos, 0, Call.SESSION_WAIT_NANOS);
    }

    /** How long it may wait from now on for what its session demands. */
    long sessionNanosLeft(Agenda agenda) {
        return Math.min(sessionWaitNanos, nanosLeft(agenda));
    }

    long nanosLeft(Agenda agenda) {
        return Math.max(0, deadlineNanos - agenda.nowNanos());
    }

    void end(Reply reply) {
        answer.accept(reply);
    }
}
