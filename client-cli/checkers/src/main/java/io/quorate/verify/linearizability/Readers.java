package io.quorate.verify.linearizability;

import io.quorate.verify.Operation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Prunes the linearizability search. Many states of a key can occur only once, such as a value that
 * only one put stores. For each such state, this class counts the operations that must observe it
 * and are not linearized yet. The search must not move on from the state while that count is above
 * zero.
 */
final class Readers<S> {

    private static final int NONE = -1;

    private final Model<S> model;
    private final Map<String, Integer> numbers = new HashMap<>();
    private final int[] needs;
    private final int[] left;

    Readers(Model<S> model, List<Operation> bound) {
        this.model = model;
        needs = new int[bound.size()];
        for (int i = 0; i < needs.length; i++) {
            needs[i] = model.nameNeeded(bound.get(i)).map(this::number).orElse(NONE);
        }
        left = new int[numbers.size()];
        for (int i = 0; i < needs.length; i++) waits(i);
    }

    private int number(String name) {
        return numbers.computeIfAbsent(name, _ -> numbers.size());
    }

    /** Counts a completed operation as not yet linearized: at the start, or on backtracking. */
    void waits(int operation) {
        if (needs[operation] != NONE) left[needs[operation]]++;
    }

    /** Records that the search has linearized a completed operation. */
    void placed(int operation) {
        if (needs[operation] != NONE) left[needs[operation]]--;
    }

    /**
     * Whether the step from state {@code before} to {@code after} is a dead end for the search. It
     * is a dead end if an operation that is not yet linearized must still read {@code before}, and
     * that state can never occur again.
     */
    boolean areLeftBehind(S before, S after) {
        if (before.equals(after)) return false;
        Optional<String> name = model.name(before);
        if (name.isEmpty()) return false;
        Integer number = numbers.get(name.get());
        return number != null && left[number] > 0 && !model.name(after).equals(name);
    }
}
