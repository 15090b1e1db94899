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
 * The interfaces through which a ring's replica reaches the outside world. None may block.
 *
 * @param outbox sends messages; its owner connects it to all members and to the ring's replicas
 * @param directory proposes a ring change to the keyspace directory. It may fail silently: the
 *     replica retries each second until it sees the change
 * @param pausedNanos how long current inputs may have waited because the process was paused
 * @param log writes rare messages to the operator's log
 */
public record RingPorts(
        JournalPort journal,
        Outbox outbox,
        Flusher flusher,
        Consumer<RingChange> directory,
        Supplier<ClockReading> clock,
        LongSupplier pausedNanos,
        Consumer<String> log) {}
