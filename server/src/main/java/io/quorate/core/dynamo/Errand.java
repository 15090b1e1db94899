package io.quorate.core.dynamo;

import java.util.function.Consumer;

/** The checked terms of a call, and where its reply goes. */
record Errand(int quorum, long deadlineNanos, Session session, Consumer<Reply> answer) {

    long nanosLeft(Agenda agenda) {
        return Math.max(0, deadlineNanos - agenda.nowNanos());
    }

    void end(Reply reply) {
        answer.accept(reply);
    }
}
