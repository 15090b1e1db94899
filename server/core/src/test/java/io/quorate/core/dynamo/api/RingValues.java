package io.quorate.core.dynamo.api;

import io.quorate.core.BudgetShare;
import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.clock.ClockReading;

import java.util.Optional;
import java.util.OptionalInt;

/** Builds the inputs of a ring for tests, with defaults for what a test does not vary. */
public final class RingValues {

    private RingValues() {}

    /** Options with the longest allowed wait for the session's writes. */
    public static RingRequest.Options options(
            OptionalInt quorum, long timeoutNanos, RingSession session) {
        return new RingRequest.Options(
                quorum, timeoutNanos, session, RingRequest.SESSION_WAIT_NANOS, true);
    }

    /** A put, or a delete if there is no value, with the default R. */
    public static RingRequest.Write write(
            Bytes key,
            Optional<Bytes> value,
            Bytes context,
            RingRequest.QuorumMode quorumMode,
            RingRequest.Options options) {
        return new RingRequest.Write(
                key, Mutation.of(value), context, quorumMode, options, OptionalInt.empty());
    }

    /** A forwarded put or delete with W replicas, as members before cluster version 4 send it. */
    public static RingMessage.Coordinate coordinate(
            long id, Bytes key, Optional<Bytes> value, int w, long timeoutNanos) {
        return new RingMessage.Coordinate(
                id,
                key,
                Mutation.of(value),
                Row.NONE,
                w,
                RingRequest.QuorumMode.REPLICAS,
                timeoutNanos,
                RingSession.NONE,
                RingRequest.SESSION_WAIT_NANOS,
                false,
                true);
    }

    /** Memory budgets for a ring that does not run inside a node. */
    public static RingMemory memory() {
        return new RingMemory(
                BudgetShare.of(32L << 20), BudgetShare.of(48L << 20), BudgetShare.of(32L << 20));
    }

    /** The reading of a clock that is assumed to be exact. */
    public static ClockReading exactTime(long millis) {
        return new ClockReading(millis, millis, millis, millis);
    }
}
