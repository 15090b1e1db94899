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
 * The operations of a key that must be put in order.
 *
 * @param bound operations that take effect between invocation and response; ordered by invocation
 * @param open operations that take effect at any time after their invocation, or never; ordered by
 *     invocation
 */
record Problem(List<Operation> bound, List<Operation> open) {

    /**
     * The problem for all operations of a key. It leaves out failed operations and unknown reads.
     * It also leaves out an unknown write if replies would have shown it and none does: the history
     * is linearizable with it if and only if it is without it.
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

    /** The marks that only one operation writes, and that no reply shows. */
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
