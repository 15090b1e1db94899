package io.quorate.core.command;

import io.quorate.core.Bytes;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Checks a step of a load before it is proposed. Reads rely on the numbers that it stores. */
final class LoadLimits {

    private LoadLimits() {}

    /** Checks the revision and the load that a new group begins with. */
    static Optional<String> whyInvalid(Route route) {
        if (!(route instanceof Route.InGroup group)) return Optional.empty();
        if (group.firstRevision() < 0 || group.firstRevision() > Limits.REVISION_FLOOR_MAX)
            return Optional.of("a floor of revisions is at most 2^52");
        return group.load().flatMap(load -> whyInvalid(load.source(), load.base()));
    }

    private static Optional<String> whyInvalid(String source, long base) {
        if (source.length() > LoadStep.SOURCE_CHARACTERS_MAX
                || source.chars().anyMatch(its -> its < ' ' || its > '~'))
            return Optional.of(
                    "a source has at most "
                            + LoadStep.SOURCE_CHARACTERS_MAX
                            + " printable ASCII characters");
        return unless(isFrom(0, base), "a base revision is at most 2^60");
    }

    static Optional<String> whyInvalid(Command.Load load) {
        long base = load.base();
        Optional<String> invalid = whyInvalid(load.source(), base);
        if (invalid.isPresent()) return invalid;
        return switch (load.step()) {
            case LoadStep.Begin() -> Optional.empty();
            case LoadStep.BaseKeys(var keys) -> first(keys, key -> whyInvalid(key, base));
            case LoadStep.Events(var events) ->
                    first(events, event -> whyInvalid(event, base)).or(() -> whyUnordered(events));
            case LoadStep.Leases(var leases) -> first(leases, LoadLimits::whyInvalid);
            case LoadStep.Finish(long revision) ->
                    unless(
                            isFrom(base, revision),
                            "the last revision is from the base revision to 2^60");
        };
    }

    private static Optional<String> whyInvalid(KeyVersion key, long base) {
        Version its = key.version();
        boolean isOrdered =
                1 <= its.createRevision()
                        && its.createRevision() <= its.modRevision()
                        && its.modRevision() <= base;
        if (its.version() != 0 && !isOrdered)
            return Optional.of("a key needs 1 <= create revision <= mod revision <= base revision");
        if (!isFrom(0, its.version())) return Optional.of("a key's version is at most 2^60");
        return its.lease() < 0
                ? invalidLease(its.lease())
                : Limits.whyInvalid(key.key(), its.value());
    }

    private static Optional<String> whyInvalid(LoadStep.Event event, long base) {
        if (!isFrom(base + 1, event.revision()))
            return Optional.of("an event's revision is after the base revision, and at most 2^60");
        if (event.position() < 0 || event.position() == Integer.MAX_VALUE)
            return Optional.of("an event's position is less than 2^31 - 1");
        return event.lease() < 0
                ? invalidLease(event.lease())
                : Limits.whyInvalid(event.key(), event.value().orElse(Bytes.EMPTY));
    }

    private static Optional<String> whyUnordered(List<LoadStep.Event> events) {
        var order =
                Comparator.comparingLong(LoadStep.Event::revision)
                        .thenComparingInt(LoadStep.Event::position);
        for (int i = 1; i < events.size(); i++) {
            if (order.compare(events.get(i - 1), events.get(i)) >= 0)
                return Optional.of("the events do not ascend by revision and position");
        }
        return Optional.empty();
    }

    private static Optional<String> whyInvalid(LoadStep.SavedLease lease) {
        if (lease.id() < 1) return invalidLease(lease.id());
        return unless(
                lease.ttlNanos() > 0 && lease.ttlNanos() <= Limits.LEASE_TTL_NANOS_MAX,
                "a loaded lease lives for 1 millisecond to 9000000000 seconds");
    }

    private static Optional<String> invalidLease(long id) {
        return Optional.of("a lease's id is 1 to 2^63 - 1, and not " + id);
    }

    private static boolean isFrom(long lowest, long number) {
        return number >= lowest && number <= LoadStep.NUMBER_MAX;
    }

    private static Optional<String> unless(boolean isValid, String why) {
        return isValid ? Optional.empty() : Optional.of(why);
    }

    private static <T> Optional<String> first(List<T> all, Function<T, Optional<String>> check) {
        return all.stream().map(check).flatMap(Optional::stream).findFirst();
    }
}
