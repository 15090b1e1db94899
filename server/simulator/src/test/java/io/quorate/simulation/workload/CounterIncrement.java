package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.Operation;
import io.quorate.simulation.client.WrittenValues;
import io.quorate.verify.Invocation;

import java.util.Optional;

/**
 * Adds one to a counter: reads it, then puts what is one more on the condition that nobody has
 * written since. If somebody has, the response says what, and the put is tried again on top of
 * that. One of unknown outcome is not: it may have counted, and must not count twice.
 */
final class CounterIncrement implements CounterOperation {

    /** Whoever meets others so often gives up. */
    private static final int PUTS_MAX = 8;

    private final ResponseCheck responseCheck;
    private final CounterHistory counters;
    private final Bytes key;
    private final Operation.Level level;
    private final int id;
    private int puts;
    private long sum;

    /**
     * @param level of the read; one that is stale costs a put
     */
    CounterIncrement(ResponseCheck responseCheck, int caller, Bytes key, Operation.Level level) {
        this.responseCheck = responseCheck;
        counters = responseCheck.counters();
        this.key = key;
        this.level = level;
        id = counters.begins(caller, new Invocation.Add(key.toString(), 1));
    }

    @Override
    public Operation.Request first() {
        return new Operation.Request.Get(key, level);
    }

    @Override
    public Optional<Operation.Request> after(Operation ended, Optional<Operation.Reply> reply) {
        if (ended.request instanceof Operation.Request.PutIf) counters.put(key, ended);
        return switch (ended.status) {
            case DONE -> answered(reply.orElseThrow());
            case NOT_DONE -> {
                counters.notDone(id);
                yield Optional.empty();
            }
            case UNKNOWN -> {
                counters.unknown(id);
                yield Optional.empty();
            }
            case OPEN -> throw new AssertionError(ended + " has not ended");
        };
    }

    private Optional<Operation.Request> answered(Operation.Reply reply) {
        return switch (reply) {
            case Operation.Reply.Found(long _, Optional<Version> found, long _) -> putAfter(found);
            case Operation.Reply.Unmet(long _, Optional<Version> found) when puts < PUTS_MAX ->
                    putAfter(found);
            case Operation.Reply.Unmet _ -> {
                counters.notDone(id);
                yield Optional.empty();
            }
            case Operation.Reply.Done(long revision) -> {
                counters.added(id, sum, revision);
                yield Optional.empty();
            }
            case Operation.Reply.Deleted _,
                    Operation.Reply.DeletedAll _,
                    Operation.Reply.FoundAll _,
                    Operation.Reply.Each _ ->
                    throw new AssertionError("an increment is answered with " + reply);
        };
    }

    private Optional<Operation.Request> putAfter(Optional<Version> found) {
        puts++;
        sum = CounterHistory.sum(found) + 1;
        Operation.Condition condition =
                found.isPresent()
                        ? new Operation.Condition.HasRevision(found.get().modRevision())
                        : new Operation.Condition.IsAbsent();
        Bytes value = WrittenValues.counted(responseCheck.next(), sum);
        return Optional.of(new Operation.Request.PutIf(key, condition, value));
    }
}
