package io.quorate.core.raft;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.JournalRecord;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects effects in their order, and assigns tickets (sequence numbers) to disk writes. Messages
 * that depend on a write wait here for the end of the turn (event loop iteration), and are emitted
 * after that write.
 */
final class EffectBuffer {

    private record DeferredSend(NodeId to, RaftMessage message) {}

    private record Outstanding(long ticket, long sinceNanos) {}

    private final ArrayDeque<Outstanding> outstanding = new ArrayDeque<>();
    private List<Effect> effects = new ArrayList<>();
    private final List<DeferredSend> deferred = new ArrayList<>();
    private long lastTicket;
    private long persistedTicket;
    private long lastFetch;

    void add(Effect effect) {
        effects.add(effect);
    }

    void note(Event event) {
        effects.add(new Effect.Note(event));
    }

    void send(NodeId to, RaftMessage message) {
        effects.add(new Effect.Send(to, message));
    }

    /** A new id for a request to read entries back from the journal. */
    long nextFetch() {
        return ++lastFetch;
    }

    /** Sends a message once all writes of this event loop iteration and before are durable. */
    void sendOnceDurable(NodeId to, RaftMessage message) {
        deferred.add(new DeferredSend(to, message));
    }

    /**
     * Emits the records as one journal write, and then the messages that wait for it. Returns the
     * ticket (sequence number) that covers everything written so far.
     */
    long flush(long nowNanos, List<JournalRecord> records) {
        if (!records.isEmpty()) {
            lastTicket++;
            // A write of only the commitIndex blocks no work, so it never counts as a stall.
            if (!records.stream().allMatch(JournalRecord.Committed.class::isInstance)) {
                outstanding.add(new Outstanding(lastTicket, nowNanos));
            }
            effects.add(new Effect.Persist(lastTicket, records));
        }
        for (DeferredSend send : deferred) {
            effects.add(
                    isAllDurable()
                            ? new Effect.Send(send.to(), send.message())
                            : new Effect.SendOnceDurable(lastTicket, send.to(), send.message()));
        }
        deferred.clear();
        return lastTicket;
    }

    /** Records that the journal writes up to this ticket (sequence number) are durable. */
    void persisted(long ticket) {
        InvariantViolation.require(
                ticket >= persistedTicket && ticket <= lastTicket,
                "ticket %d came back after %d, the last given was %d",
                ticket,
                persistedTicket,
                lastTicket);
        persistedTicket = ticket;
        while (!outstanding.isEmpty() && outstanding.peekFirst().ticket() <= ticket) {
            outstanding.removeFirst();
        }
    }

    long persistedTicket() {
        return persistedTicket;
    }

    boolean isAllDurable() {
        return persistedTicket == lastTicket;
    }

    /** Whether a write has waited for its fsync for longer than this. */
    boolean isDiskStalled(long nowNanos, long forNanos) {
        Outstanding oldest = outstanding.peekFirst();
        return oldest != null && nowNanos - oldest.sinceNanos() > forNanos;
    }

    /** Returns the effects of this step, and clears the buffer. */
    List<Effect> drain() {
        if (effects.isEmpty()) return List.of();
        List<Effect> drained = effects;
        effects = new ArrayList<>();
        return drained;
    }
}
