package io.quorate.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** All clients' operations and responses, in order of invocation. Ids may have gaps. Immutable. */
public record History(List<Operation> operations) {

    /**
     * Copies the list of operations.
     *
     * @throws IllegalArgumentException if they are not in the order in which they began, or if a
     *     client began an operation while it still waited for a response
     */
    public History {
        operations = List.copyOf(operations);
        Map<Integer, Operation> last = new TreeMap<>();
        long before = -1;
        for (Operation operation : operations) {
            if (operation.invoked() <= before) {
                throw new IllegalArgumentException(operation + " is out of order");
            }
            before = operation.invoked();
            Operation previous = last.put(operation.client(), operation);
            if (previous != null && isOutstanding(previous, operation)) {
                throw new IllegalArgumentException(
                        operation + " comes before the end of " + previous);
            }
        }
    }

    /** Whether a client began {@code next} while it still waited for {@code previous}. */
    private static boolean isOutstanding(Operation previous, Operation next) {
        return previous.isUnknown()
                ? previous.endedNanos() == Operation.NEVER
                : previous.completed() > next.invoked();
    }

    /** The operations that match. */
    public History only(Predicate<Operation> condition) {
        return new History(operations.stream().filter(condition).toList());
    }

    /** The operations of each client, in their order; the clients ascending. */
    public Map<Integer, List<Operation>> byClient() {
        Map<Integer, List<Operation>> clients = new TreeMap<>();
        for (Operation operation : operations) {
            clients.computeIfAbsent(operation.client(), client -> new ArrayList<>()).add(operation);
        }
        return clients;
    }

    /** How many operations. */
    public int size() {
        return operations.size();
    }
}
