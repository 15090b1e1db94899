package io.quorate.verify.linearizability;

import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.Optional;

/**
 * The model of a counter that starts at 0. An increment's response may include the new sum. A read
 * shows only the sum, so it cannot identify a single increment.
 */
public final class Counter implements Model<Long> {

    @Override
    public Long initial() {
        return 0L;
    }

    @Override
    public Optional<Long> step(Long sum, Operation operation) {
        long after =
                switch (operation.invocation()) {
                    case Invocation.Add(String key, long delta) -> sum + delta;
                    case Invocation.ReadCounter(String key, Level level) -> sum;
                    default -> throw new IllegalArgumentException("not of a counter: " + operation);
                };
        return responds(operation, after) ? Optional.of(after) : Optional.empty();
    }

    private static boolean responds(Operation operation, long after) {
        if (!(operation.outcome() instanceof Outcome.Ok(Response response, _))) return true;
        return switch (response) {
            case Response.Sum(long sum) -> sum == after;
            case Response.Stored stored -> true;
            default -> false;
        };
    }
}
