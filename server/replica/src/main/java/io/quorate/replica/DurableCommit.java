package io.quorate.replica;

import io.quorate.core.engine.Effect;
import io.quorate.core.engine.JournalRecord;

import java.util.ArrayDeque;

/** Tracks the commit index that is durable on disk, by observing the engine's journal writes. */
final class DurableCommit {

    private record Mark(long ticket, long index) {}

    private final ArrayDeque<Mark> writing = new ArrayDeque<>();
    private long index;
    private long lastTicket;
    private long durableTicket;

    /** {@code recovered} is the commit index with which the engine started. */
    DurableCommit(long recovered) {
        index = recovered;
    }

    void submitted(Effect.Persist persist) {
        lastTicket = persist.ticket();
        for (JournalRecord record : persist.records()) {
            if (record instanceof JournalRecord.Committed(long upTo))
                writing.add(new Mark(lastTicket, upTo));
            if (record instanceof JournalRecord.Learned(long upTo))
                writing.add(new Mark(lastTicket, upTo));
        }
    }

    void persisted(long ticket) {
        durableTicket = ticket;
        while (!writing.isEmpty() && writing.peek().ticket() <= ticket)
            index = Math.max(index, writing.remove().index());
    }

    long index() {
        return index;
    }

    /** Whether no write waits for the disk. */
    boolean isIdle() {
        return durableTicket == lastTicket;
    }
}
