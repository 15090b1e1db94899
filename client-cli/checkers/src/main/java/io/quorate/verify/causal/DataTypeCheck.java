package io.quorate.verify.causal;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the history of counters or of sets in a quorum keyspace. One operation sees another if
 * that was done before it began, and their replicas add up to more than the copies. A write reads
 * as many replicas as it writes.
 *
 * <p>For a set, a put adds the element in its value. A delete removes the element in its value, or
 * all if that is empty. For a counter, a put adds an {@link #amount} that no other put of its key
 * has. So a sum shows which increments it has, and how often.
 */
public final class DataTypeCheck {

    /** How many amounts there are. */
    public static final int AMOUNTS = 31;

    private static final int ANOMALIES_MAX = 10;

    private final int copies;
    private final boolean isCounter;
    private final List<Access> adds;
    private final List<Access> removals;

    private DataTypeCheck(List<Access> ofKey, int copies, boolean isCounter) {
        this.copies = copies;
        this.isCounter = isCounter;
        adds = ofKey.stream().filter(it -> it.kind() == Access.Kind.PUT).toList();
        removals = ofKey.stream().filter(it -> it.kind() == Access.Kind.DELETE).toList();
    }

    /** A power of four, for a number from 0 to below {@link #AMOUNTS}. */
    public static long amount(int number) {
        return 1L << (2 * number);
    }

    /** Each increment counts once, until a delete has seen it. */
    public static Verdict ofCounters(Collection<Access> history, int copies) {
        return check(history, copies, true);
    }

    /** An element is there if, and only if, it has an addition that no removal has seen. */
    public static Verdict ofSets(Collection<Access> history, int copies) {
        return check(history, copies, false);
    }

    private static Verdict check(Collection<Access> history, int copies, boolean isCounter) {
        List<Anomaly> anomalies = new ArrayList<>();
        for (List<Access> ofKey :
                history.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Access::key, TreeMap::new, Collectors.toList()))
                        .values()) {
            var check = new DataTypeCheck(ofKey, copies, isCounter);
            for (Access read : ofKey) {
                if (read.isRead() && anomalies.size() < ANOMALIES_MAX)
                    check.whyWrong(read)
                            .ifPresent(
                                    why ->
                                            anomalies.add(
                                                    new Anomaly(
                                                            "wrong read",
                                                            read + "\n" + why,
                                                            List.of())));
            }
        }
        return Verdict.of(history.stream().filter(Access::isRead).count(), anomalies);
    }

    private Optional<String> whyWrong(Access read) {
        List<String> shown = isCounter ? amounts(read.seen()) : read.seen();
        if (Set.copyOf(shown).size() < shown.size())
            return Optional.of("it has one of " + shown + " twice");
        for (String value : shown) {
            List<Access> sources =
                    adds.stream()
                            .filter(add -> add.value().equals(value) && maySee(read, add))
                            .toList();
            if (sources.isEmpty()) return Optional.of("nobody has added " + value);
            if (sources.stream().allMatch(add -> isRemoved(add, read)))
                return Optional.of(value + " was removed, after " + sources);
        }
        return adds.stream()
                .filter(add -> sees(read, add) && !shown.contains(add.value()))
                .filter(
                        add ->
                                removalsOf(add)
                                        .noneMatch(
                                                removal ->
                                                        maySee(removal, add)
                                                                && maySee(read, removal)))
                .findFirst()
                .map(lost -> "it lacks " + lost);
    }

    /** The amounts in a sum, each as often as it counts. What is no such sum stays as it is. */
    private static List<String> amounts(List<String> values) {
        if (values.size() != 1 || !values.getFirst().matches("[0-9]{1,19}")) return values;
        long sum = Long.parseUnsignedLong(values.getFirst());
        List<String> amounts = new ArrayList<>();
        for (int number = 0; number <= AMOUNTS; number++) {
            int times = (int) (sum >>> (2 * number)) & 3;
            amounts.addAll(Collections.nCopies(times, Long.toString(amount(number))));
        }
        return amounts;
    }

    private Stream<Access> removalsOf(Access add) {
        return removals.stream()
                .filter(it -> it.value().isEmpty() || it.value().equals(add.value()));
    }

    private boolean isRemoved(Access add, Access read) {
        return removalsOf(add)
                .anyMatch(
                        removal ->
                                sees(removal, add)
                                        && sees(read, removal)
                                        && !isOverruled(removal, read));
    }

    /**
     * An increment that is concurrent with a delete may keep what its replica had counted, and so
     * may what another delete has left of that.
     */
    private boolean isOverruled(Access delete, Access read) {
        return isCounter
                && Stream.concat(
                                adds.stream(),
                                removals.stream().filter(other -> !other.equals(delete)))
                        .anyMatch(
                                write ->
                                        maySee(read, write)
                                                && !sees(delete, write)
                                                && !sees(write, delete));
    }

    private boolean sees(Access later, Access earlier) {
        return earlier.isDoneBefore(later.begunNanos())
                && later.replicas() + earlier.replicas() > copies;
    }

    /** A write with an unknown outcome may arrive at any later time. */
    private static boolean maySee(Access later, Access earlier) {
        return !later.isDoneBefore(earlier.begunNanos());
    }
}
