package io.quorate.cli.move;

import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Makes many blocking calls at once. Each key may have a lease, and each lease costs a call. */
final class AtOnce {

    /** Enough to share fsyncs, and far from overloading a member. */
    private static final int CALLS_MAX = 64;

    private AtOnce() {}

    /** Calls once for each distinct argument. The first failure ends all calls and is thrown. */
    static <A, R> Map<A, R> call(Collection<A> arguments, Function<A, R> call) {
        return arguments.stream()
                .distinct()
                .gather(
                        Gatherers.mapConcurrent(
                                CALLS_MAX, each -> Map.entry(each, call.apply(each))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
