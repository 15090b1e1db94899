package io.quorate.simulation.workload;

import io.quorate.simulation.client.Operation;

import java.util.Optional;

/** An operation on a counter, made of one or several calls, one after the other. */
sealed interface CounterOperation permits CounterIncrement, CounterRead {

    /** The first call. */
    Operation.Request first();

    /** The next call after one has ended; empty when it is done, or given up. */
    Optional<Operation.Request> after(Operation ended, Optional<Operation.Reply> reply);
}
