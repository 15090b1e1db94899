package io.quorate.core;

import java.util.List;

/**
 * A protocol as a pure state machine: each input {@code I} makes one step, and the step returns the
 * effects {@code E} that the driver must carry out, in order.
 */
public interface Machine<I, E> {

    /** Handles one input. {@code nowNanos} is a monotonic clock whose zero is arbitrary. */
    List<E> step(long nowNanos, I input);
}
