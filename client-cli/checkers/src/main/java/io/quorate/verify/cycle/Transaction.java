package io.quorate.verify.cycle;

import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An operation as a sequence of reads and appends.
 *
 * @param operation the operation
 * @param steps its steps on lists
 */
record Transaction(Operation operation, List<Step> steps) {

    /** A step on one list. */
    sealed interface Step {

        /** Adds an element. */
        record Appends(String key, String element) implements Step {}

        /** Reads a list. What an operation with an unknown outcome read is unknown. */
        record Reads(String key, List<String> elements) implements Step {}
    }

    /** The operation as a transaction; empty if it uses no lists. */
    static Optional<Transaction> of(Operation operation) {
        List<Invocation> invocations = operation.invocation().steps();
        List<Response> responses = operation.response().map(Response::steps).orElse(List.of());
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < invocations.size(); i++) {
            switch (invocations.get(i)) {
                case Invocation.Append(String key, String element) ->
                        steps.add(new Step.Appends(key, element));
                case Invocation.ReadList(String key, Level level) -> {
                    if (!responses.isEmpty()
                            && responses.get(i) instanceof Response.Elements(List<String> found)) {
                        steps.add(new Step.Reads(key, found));
                    }
                }
                default -> {}
            }
        }
        return steps.isEmpty() ? Optional.empty() : Optional.of(new Transaction(operation, steps));
    }

    /** The elements that this transaction appended to each list, in order. */
    Map<String, List<String>> appends() {
        Map<String, List<String>> appends = new LinkedHashMap<>();
        for (Step step : steps) {
            if (step instanceof Step.Appends(String key, String element)) {
                appends.computeIfAbsent(key, none -> new ArrayList<>()).add(element);
            }
        }
        return appends;
    }

    /**
     * What this transaction read from each list before appending to it: the state that other
     * transactions left.
     */
    Map<String, List<String>> readsOfOthers() {
        Map<String, List<String>> reads = new LinkedHashMap<>();
        Map<String, Boolean> appended = new LinkedHashMap<>();
        for (Step step : steps) {
            switch (step) {
                case Step.Appends(String key, String element) -> appended.put(key, true);
                case Step.Reads(String key, List<String> elements) -> {
                    if (!appended.containsKey(key)) reads.putIfAbsent(key, elements);
                }
            }
        }
        return reads;
    }
}
