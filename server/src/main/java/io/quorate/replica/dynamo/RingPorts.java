package io.quorate.replica.dynamo;

import io.quorate.core.causal.RingChange;
import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The ports through which a ring's replica uses the outside world. None may block.
 *
 * @param outbox its owner connects it to all members and to the ring's holders
 * @param directory proposes a change to the directory. It may fail silently: the replica asks again
 *     each second until it is told a ring that has the change
 * @param wallMillis the time since 1970
 * @param correctedMillis the same, or the members' common time if this clock is surely wrong
 * @param pausedNanos how long what arrives now may have waited, because the process was paused
 * @param log takes rare lines for the operator's log
 */
public record RingPorts(
        JournalPort journal,
        Outbox outbox,
        Flusher flusher,
        Consumer<RingChange> directory,
        LongSupplier wallMillis,
        LongSupplier correctedMillis,
        LongSupplier pausedNanos,
        Consumer<String> log) {}
