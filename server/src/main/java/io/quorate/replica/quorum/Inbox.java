package io.quorate.replica.quorum;

import io.quorate.core.Alarm;
import io.quorate.core.Share;
import io.quorate.core.dynamo.RingInput;
import io.quorate.core.dynamo.Rows;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * The calls and messages that wait for the machine. A turn takes them until it has read its share of
 * rows, so that the node's other groups get their turns.
 */
final class Inbox {

    private static final int TURN_READ_BYTES_MAX = 4 << 20;

    /** Further messages are dropped, as by a full link. The node bounds the calls. */
    private static final int LETTER_BYTES_MAX = 16 << 20;

    private record Waiting(RingInput input, long sinceNanos) {}

    private final Rows rows;
    private final Share memory;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long letterBytes;

    Inbox(Rows rows, Share memory) {
        this.rows = rows;
        this.memory = memory;
    }

    void add(long nowNanos, RingInput input) {
        boolean isFull = letterBytes > Math.min(LETTER_BYTES_MAX, memory.room());
        if (input instanceof RingInput.Received && isFull) return;
        letterBytes += letterBytes(input);
        memory.hold(letterBytes);
        waiting.add(new Waiting(input, nowNanos));
    }

    /** How long the oldest input has waited. */
    long waitedNanos(long nowNanos) {
        return waiting.isEmpty() ? 0 : nowNanos - waiting.element().sinceNanos();
    }

    void work(Consumer<RingInput> step) {
        long end = rows.bytesRead() + TURN_READ_BYTES_MAX;
        while (!waiting.isEmpty() && rows.bytesRead() < end) {
            letterBytes -= letterBytes(waiting.element().input());
            step.accept(waiting.remove().input());
        }
        memory.hold(letterBytes);
    }

    private static int letterBytes(RingInput input) {
        return input instanceof RingInput.Received received ? received.letter().bytes() : 0;
    }

    void arm(Alarm alarm) {
        if (!waiting.isEmpty()) alarm.atOnce();
    }
}
