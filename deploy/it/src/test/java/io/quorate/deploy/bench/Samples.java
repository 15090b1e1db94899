package io.quorate.deploy.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Values of one figure, in ascending order. */
record Samples(List<Double> sorted) {

    static <T> Samples of(List<T> all, ToDoubleFunction<T> figure) {
        return new Samples(all.stream().mapToDouble(figure).sorted().boxed().toList());
    }

    /** The value in the middle; of two, the higher. */
    double middle() {
        return sorted.get(sorted.size() / 2);
    }

    double min() {
        return sorted.getFirst();
    }

    double max() {
        return sorted.getLast();
    }

    /** The middle and the range, each in this format. */
    String spread(String format) {
        return "%1$s (%1$s to %1$s)".formatted(format).formatted(middle(), min(), max());
    }
}
