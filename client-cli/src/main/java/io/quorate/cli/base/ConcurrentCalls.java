package io.quorate.cli.base;

import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Runs many blocking calls concurrently, for commands that need one call per key. */
public final class ConcurrentCalls {

    /**
     * The limit on concurrent calls. It is high enough that a member can commit many writes with
     * one fsync, and low enough not to overload the member.
     */
    private static final int CALLS_MAX = 64;

    private ConcurrentCalls() {}

    /**
     * Runs {@code call} concurrently, once for each distinct argument. The first failure ends all
     * calls and is thrown.
     */
    public static <A, R> Map<A, R> call(Collection<A> arguments, Function<A, R> call) {
        return arguments.stream()
                .distinct()
                .gather(
                        Gatherers.mapConcurrent(
                                CALLS_MAX, each -> Map.entry(each, call.apply(each))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Like {@link #call}, for calls without a result. */
    public static <A> void run(Collection<A> arguments, Consumer<A> call) {
        var _ =
                call(
                        arguments,
                        each -> {
                            call.accept(each);
                            return each;
                        });
    }
}
