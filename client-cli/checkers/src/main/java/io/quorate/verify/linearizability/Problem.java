package io.quorate.verify.linearizability;

import io.quorate.verify.Operation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The operations of one key that the search must linearize.
 *
 * @param bound operations that take effect between invocation and response; ordered by invocation
 * @param open operations that take effect at any time after their invocation, or never; ordered by
 *     invocation
 */
record Problem(List<Operation> bound, List<Operation> open) {

    /**
     * Builds the problem from all operations of a key. Drops failed operations, and reads with an
     * unknown outcome. Also drops a write with an unknown outcome if responses would have shown it
     * and none does, which does not change the verdict.
     */
    static Problem of(Model<?> model, List<Operation> operations) {
        List<Operation> bound = new ArrayList<>();
        List<Operation> open = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.isOk()) bound.add(operation);
            else if (operation.mayHaveWritten()) open.add(operation);
        }
        if (!open.isEmpty() && model.isUnseenWithoutTrace(operations)) {
            Set<String> unseen = unseen(model, operations, bound);
            open.removeIf(operation -> model.mark(operation).filter(unseen::contains).isPresent());
        }
        return new Problem(bound, open);
    }

    /** The marks (written values) that only one operation writes, and that no response shows. */
    private static Set<String> unseen(
            Model<?> model, List<Operation> operations, List<Operation> done) {
        Map<String, Integer> writers = new TreeMap<>();
        Set<String> unseen = new HashSet<>();
        for (Operation operation : operations) {
            Optional<String> mark = model.mark(operation);
            mark.ifPresent(found -> writers.merge(found, 1, Integer::sum));
            if (operation.isUnknown()) mark.ifPresent(unseen::add);
        }
        unseen.removeIf(mark -> writers.get(mark) > 1);
        for (Operation operation : done) model.marksSeen(operation).forEach(unseen::remove);
        return unseen;
    }
}
