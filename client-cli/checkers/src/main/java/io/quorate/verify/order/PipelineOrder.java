package io.quorate.verify.order;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that each operation of a pipeline takes effect after the writes called before it. Each
 * pipeline has its own key. A write with an unknown outcome may take effect at any time.
 */
public final class PipelineOrder {

    private PipelineOrder() {}

    /** Checks a history that has only operations of pipelines. */
    public static Verdict check(History history) {
        History completed = history.only(Operation::isOk);
        Map<String, Operation> lastWrites = new TreeMap<>();
        List<Anomaly> anomalies = new ArrayList<>();
        for (Operation operation : completed.operations()) {
            String key = operation.invocation().onlyKey().orElseThrow();
            Operation before = lastWrites.get(key);
            if (before != null && operation.revision() < before.revision()) {
                String why = "the second was called later, and took effect earlier";
                anomalies.add(new Anomaly("overtaken write", why, List.of(before, operation)));
            } else if (operation.mayHaveWritten()) {
                lastWrites.put(key, operation);
            }
        }
        return Verdict.of(completed.size(), anomalies);
    }
}
