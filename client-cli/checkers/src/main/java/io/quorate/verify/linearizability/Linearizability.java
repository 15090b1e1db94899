package io.quorate.verify.linearizability;

import io.quorate.verify.Anomaly;
import io.quorate.verify.History;
import io.quorate.verify.Operation;
import io.quorate.verify.Verdict;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Checks that a history is linearizable. Ignores reads at weaker consistency levels. Each key of a
 * range or a transaction is checked separately: the packages {@code revision} and {@code cycle}
 * check that these operations were atomic.
 */
public final class Linearizability {

    /**
     * How many steps the search may take for one key. Each takes about 150 bytes of memory. A
     * history without a violation takes about one step for each operation.
     */
    public static final long STEPS_MAX_DEFAULT = 2_000_000;

    /**
     * If the search of a key hits the step limit, a second search runs with this many times the
     * limit. The second search narrows the time interval in which each operation can take effect.
     */
    private static final int NARROWED_STEPS = 4;

    /** Chooses the model for a key. */
    public interface Models {

        /** The model of a key with these operations. */
        Model<?> of(String key, List<Operation> operations);
    }

    private Linearizability() {}

    /**
     * Checks with the default step limit, and infers each key's model from its operations.
     *
     * @throws IllegalArgumentException if a key is used as two data types
     */
    public static Verdict check(History history) {
        return check(history, STEPS_MAX_DEFAULT);
    }

    /** Checks with the given step limit, and infers each key's model from its operations. */
    public static Verdict check(History history, long stepsMax) {
        return check(history, Keys::model, stepsMax);
    }

    /**
     * Checks key by key. If one key needs more than {@code stepsMax} operations to be tried, the
     * verdict is {@link Verdict.Undecided}.
     */
    public static Verdict check(History history, Models models, long stepsMax) {
        Verdict verdict = new Verdict.Holds(0);
        for (Map.Entry<String, List<Operation>> key : Keys.split(history).entrySet()) {
            verdict = verdict.and(ofKey(key.getKey(), models, key.getValue(), stepsMax));
        }
        return verdict;
    }

    /**
     * Checks each key with the given step limit. If a key's search reaches the limit, the key is
     * searched again with a higher limit, after each operation's time interval has been narrowed.
     * That second search can prove the key linearizable. Any other result leaves the verdict
     * undecided.
     *
     * @param places returns a function that narrows an operation's interval between call and
     *     response; called only if a key needs the second search
     */
    public static Verdict check(
            History history, long stepsMax, Function<History, UnaryOperator<Operation>> places) {
        Verdict verdict = new Verdict.Holds(0);
        Map<String, List<Operation>> keys = Keys.split(history);
        Map<String, Verdict> undecided = new TreeMap<>();
        for (Map.Entry<String, List<Operation>> key : keys.entrySet()) {
            Verdict asItWas = ofKey(key.getKey(), Keys::model, key.getValue(), stepsMax);
            if (asItWas instanceof Verdict.Undecided) undecided.put(key.getKey(), asItWas);
            else verdict = verdict.and(asItWas);
        }
        if (undecided.isEmpty()) return verdict;
        UnaryOperator<Operation> narrowed = places.apply(history);
        for (String key : undecided.keySet()) {
            Verdict again = narrowly(key, keys.get(key), narrowed, stepsMax * NARROWED_STEPS);
            verdict = verdict.and(again.holds() ? again : undecided.get(key));
        }
        return verdict;
    }

    /**
     * Checks one key, including the part of each range read or transaction that touches the key.
     * {@code narrowed} shortens an operation's interval between call and response, if more is known
     * about when the operation took effect.
     */
    public static Verdict check(History history, String key, UnaryOperator<Operation> narrowed) {
        List<Operation> operations = Keys.split(history).getOrDefault(key, List.of());
        return narrowly(key, operations, narrowed, STEPS_MAX_DEFAULT);
    }

    private static Verdict narrowly(
            String key,
            List<Operation> operations,
            UnaryOperator<Operation> narrowed,
            long stepsMax) {
        List<Operation> inPlace =
                operations.stream()
                        .map(narrowed)
                        .sorted(Comparator.comparingLong(Operation::invoked))
                        .toList();
        return ofKey(key, Keys::model, inPlace, stepsMax);
    }

    private static Verdict ofKey(
            String key, Models models, List<Operation> operations, long stepsMax) {
        return switch (new Search<>(models.of(key, operations), operations, stepsMax).run()) {
            case FOUND -> new Verdict.Holds(operations.size());
            case NONE -> {
                Anomaly anomaly = new Explanation(key, models, operations, stepsMax).anomaly();
                yield new Verdict.Violated(List.of(anomaly));
            }
            case OUT_OF_STEPS -> {
                String what = "key " + key + ": no order of its " + operations.size();
                yield new Verdict.Undecided(
                        what + " operations found within " + stepsMax + " steps");
            }
        };
    }
}
