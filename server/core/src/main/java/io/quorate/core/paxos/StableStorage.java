package io.quorate.core.paxos;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.paxos.message.PaxosMessage;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Gathers the journal records of an event loop iteration into one write, and holds back the
 * messages that rely on them. A crash may keep any prefix of the records that were not durable yet.
 */
final class StableStorage {

    private record Write(long ticket, long sinceNanos, long bytes) {}

    private final PaxosContext context;
    private final ArrayDeque<Write> writes = new ArrayDeque<>();
    private final List<Effect.SendOnceDurable> messages = new ArrayList<>();
    private List<JournalRecord> records = new ArrayList<>();
    private long turnBytes;
    private long writingBytes;
    private long lastTicket;
    private long durableTicket;

    StableStorage(PaxosContext context) {
        this.context = context;
    }

    /** Adds a record to the next journal write, and returns that write's sequence number. */
    long record(JournalRecord record) {
        records.add(record);
        return ticket();
    }

    void write(List<Entry> values) {
        if (values.isEmpty()) return;
        for (Entry value : values) turnBytes += value.bytes();
        record(new JournalRecord.Written(values));
    }

    /** The ticket (sequence number) of the write that covers everything recorded so far. */
    long ticket() {
        return isWritingThisTurn() ? lastTicket + 1 : lastTicket;
    }

    boolean isWritingThisTurn() {
        return !records.isEmpty();
    }

    boolean isDurable(long ticket) {
        return ticket <= durableTicket;
    }

    /** Sends a message once everything recorded so far is durable. */
    void sendOnceDurable(NodeId to, PaxosMessage message) {
        if (isDurable(ticket())) context.send(to, message);
        else messages.add(new Effect.SendOnceDurable(ticket(), to, message));
    }

    void turnEnds() {
        if (isWritingThisTurn()) {
            context.emit(new Effect.Persist(++lastTicket, records));
            writes.add(new Write(lastTicket, context.nowNanos(), turnBytes));
            writingBytes += turnBytes;
            turnBytes = 0;
            records = new ArrayList<>();
        }
        messages.forEach(context::emit);
        messages.clear();
    }

    void persisted(long ticket) {
        InvariantViolation.require(
                ticket >= durableTicket && ticket <= lastTicket,
                "ticket %d came back after %d, of %d",
                ticket,
                durableTicket,
                lastTicket);
        durableTicket = ticket;
        while (!writes.isEmpty() && writes.peek().ticket() <= ticket)
            writingBytes -= writes.remove().bytes();
    }

    /** The bytes of the values that wait for the disk. */
    long backlogBytes() {
        return turnBytes + writingBytes;
    }

    /** Whether a write has waited for its fsync for {@code timeouts} times the failure timeout. */
    boolean isStalledFor(int timeouts) {
        return !writes.isEmpty()
                && context.isDue(
                        writes.peek().sinceNanos() + timeouts * context.failureTimeoutNanos());
    }
}
