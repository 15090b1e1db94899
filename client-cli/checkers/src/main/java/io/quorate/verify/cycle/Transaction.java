package io.quorate.verify.cycle;

import io.quorate.verify.Invocation;
import io.quorate.verify.Operation;
import io.quorate.verify.Response;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An operation of a history, reduced to its reads of lists and its appends to them. */
record Transaction(Operation operation, List<Step> steps) {

    sealed interface Step {

        String key();

        record Appends(String key, String element) implements Step {}

        /** A read of a list. Left out if the transaction's outcome is unknown. */
        record Reads(String key, List<String> elements) implements Step {}
    }

    /** The operation as a transaction; empty if it uses no lists. */
    static Optional<Transaction> of(Operation operation) {
        List<Invocation> invocations = operation.invocation().steps();
        List<Response> responses = operation.response().map(Response::steps).orElse(List.of());
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < invocations.size(); i++) {
            if (invocations.get(i) instanceof Invocation.Append(String key, String element)) {
                steps.add(new Step.Appends(key, element));
            } else if (invocations.get(i) instanceof Invocation.ReadList read
                    && !responses.isEmpty()
                    && responses.get(i) instanceof Response.Elements(List<String> found)) {
                steps.add(new Step.Reads(read.key(), found));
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

    List<Step.Reads> reads() {
        return steps.stream()
                .filter(Step.Reads.class::isInstance)
                .map(Step.Reads.class::cast)
                .toList();
    }

    /** The reads of lists that this transaction had not yet read or appended to. */
    List<Step.Reads> readsOfOthers() {
        Set<String> used = new HashSet<>();
        List<Step.Reads> reads = new ArrayList<>();
        for (Step step : steps) {
            if (used.add(step.key()) && step instanceof Step.Reads read) reads.add(read);
        }
        return reads;
    }
}
