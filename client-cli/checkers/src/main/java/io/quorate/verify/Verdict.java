package io.quorate.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A checker's result. Only {@link Holds} is good: an undecided check is a failure too. */
public sealed interface Verdict {

    /** The property holds. {@code checked} is the number of operations checked, and may be 0. */
    record Holds(long checked) implements Verdict {}

    /** The property does not hold. */
    record Violated(List<Anomaly> anomalies) implements Verdict {

        /** Copies the list, which has at least one anomaly. */
        public Violated {
            anomalies = List.copyOf(anomalies);
            if (anomalies.isEmpty()) throw new IllegalArgumentException("violated by nothing");
        }

        @Override
        public String toString() {
            return anomalies.stream().map(Anomaly::toString).collect(Collectors.joining("\n"));
        }
    }

    /** The checker reached its limit of work before it could decide. */
    record Undecided(String why) implements Verdict {}

    /** Whether the property is known to hold. */
    default boolean holds() {
        return this instanceof Holds;
    }

    /** Violated if there are anomalies; otherwise the property holds. */
    static Verdict of(long checked, List<Anomaly> anomalies) {
        return anomalies.isEmpty() ? new Holds(checked) : new Violated(anomalies);
    }

    /** The worse of two verdicts. Two violations become one with the anomalies of both. */
    default Verdict and(Verdict other) {
        return switch (this) {
            case Holds(long checked) ->
                    other instanceof Holds(long more) ? new Holds(checked + more) : other;
            case Undecided undecided -> other instanceof Violated ? other : this;
            case Violated(List<Anomaly> anomalies) -> {
                if (!(other instanceof Violated(List<Anomaly> more))) yield this;
                List<Anomaly> all = new ArrayList<>(anomalies);
                all.addAll(more);
                yield new Violated(all);
            }
        };
    }
}
