package io.quorate.verify.linearizability;

import io.quorate.verify.Operation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The operations of one key that the search must linearize, each list ordered by invocation.
 *
 * @param bound the completed operations, which take effect between invocation and response
 * @param open the writes with an unknown outcome, which take effect any time later, or never
 */
record Problem(List<Operation> bound, List<Operation> open) {

    /**
     * Builds the linearizability search's input from all operations of a key. Drops failed
     * operations, and reads with an unknown outcome. Also drops a write with an unknown outcome if
     * no response could have revealed its effect, through its value or otherwise. Dropping these
     * operations does not change the verdict.
     */
    static Problem of(Model<?> model, List<Operation> operations) {
        List<Operation> bound = new ArrayList<>();
        List<Operation> open = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.isOk()) bound.add(operation);
            else if (operation.mayHaveWritten()) open.add(operation);
        }
        if (!open.isEmpty() && model.isUnseenWithoutTrace(operations)) {
            // For each written value that no response shows, count the operations that write it.
            Map<String, Integer> writers = new HashMap<>();
            for (Operation operation : operations)
                model.mark(operation).ifPresent(mark -> writers.merge(mark, 1, Integer::sum));
            for (Operation operation : bound) model.marksSeen(operation).forEach(writers::remove);
            open.removeIf(write -> model.mark(write).map(writers::get).orElse(0) == 1);
        }
        return new Problem(bound, open);
    }
}
