package io.quorate.replica.dynamo;

import io.quorate.core.causal.RingChange;
import io.quorate.core.clock.ClockReading;
import io.quorate.replica.api.Flusher;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.Outbox;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The ports through which a ring's replica uses the outside world. None may block.
 *
 * @param outbox its owner connects it to all members and to the ring's holders
 * @param directory proposes a change to the directory. It may fail silently: the replica asks again
 *     each second until it is told a ring that has the change
 * @param pausedNanos how long what arrives now may have waited, because the process was paused
 * @param log takes rare lines for the operator's log
 */
public record RingPorts(
        JournalPort journal,
        Outbox outbox,
        Flusher flusher,
        Consumer<RingChange> directory,
        Supplier<ClockReading> clock,
        LongSupplier pausedNanos,
        Consumer<String> log) {}
