package io.quorate.replica.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.dynamo.api.RingInput;
import io.quorate.core.dynamo.api.RowStore;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The client calls and peer messages that wait for a ring's state machine. Each event loop
 * iteration stops handling them once it has read a limited amount of row data, so that other groups
 * do not starve.
 */
final class RingInbox {

    private static final int TURN_READ_BYTES_MAX = 4 << 20;

    /**
     * The most bytes of queued peer messages; more are dropped. Client calls do not count, because
     * the node limits them elsewhere.
     */
    private static final int MESSAGE_BYTES_MAX = 16 << 20;

    private record Waiting(RingInput input, long sinceNanos) {}

    private final RowStore rows;
    private final BudgetShare memory;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long messageBytes;

    RingInbox(RowStore rows, BudgetShare memory) {
        this.rows = rows;
        this.memory = memory;
    }

    void add(long nowNanos, RingInput input) {
        boolean isFull = messageBytes > Math.min(MESSAGE_BYTES_MAX, memory.capacity());
        if (input instanceof RingInput.Received && isFull) return;
        messageBytes += messageBytes(input);
        memory.hold(messageBytes);
        waiting.add(new Waiting(input, nowNanos));
    }

    /** How long the oldest input has waited. */
    long waitedNanos(long nowNanos) {
        return waiting.isEmpty() ? 0 : nowNanos - waiting.element().sinceNanos();
    }

    void drain(Consumer<RingInput> step) {
        long end = rows.bytesRead() + TURN_READ_BYTES_MAX;
        while (!waiting.isEmpty() && rows.bytesRead() < end) {
            messageBytes -= messageBytes(waiting.element().input());
            step.accept(waiting.remove().input());
        }
        memory.hold(messageBytes);
    }

    private static int messageBytes(RingInput input) {
        return input instanceof RingInput.Received received ? received.envelope().bytes() : 0;
    }

    void arm(Alarm alarm) {
        if (!waiting.isEmpty()) alarm.atOnce();
    }
}
