package io.quorate.simulation.workload;

import io.quorate.core.Bytes;
import io.quorate.simulation.check.ClientHistoryCheck;
import io.quorate.simulation.check.ResponseCheck;
import io.quorate.simulation.client.Operation;
import io.quorate.verify.Invocation;

import java.util.Optional;

/** Reads the value of a counter. */
final class CounterRead implements CounterOperation {

    private final CounterHistory counters;
    private final Bytes key;
    private final Operation.Level level;
    private final int id;

    CounterRead(ResponseCheck responseCheck, int caller, Bytes key, Operation.Level level) {
        counters = responseCheck.counters();
        this.key = key;
        this.level = level;
        var invocation =
                new Invocation.ReadCounter(key.toString(), ClientHistoryCheck.level(level));
        id = counters.begins(caller, invocation);
    }

    @Override
    public Operation.Request first() {
        return new Operation.Request.Get(key, level);
    }

    @Override
    public Optional<Operation.Request> after(Operation ended, Optional<Operation.Reply> reply) {
        if (reply.isPresent()) {
            var found = (Operation.Reply.Found) reply.get();
            counters.read(id, CounterHistory.sum(found.version()), found.revision());
        } else {
            counters.notDone(id);
        }
        return Optional.empty();
    }
}
