package io.quorate.verify.causal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Verdict;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks the history of counters or of sets in a quorum keyspace. An operation must see an earlier,
 * completed one if their quorums overlap. Quorums overlap if their sizes add up to more than the
 * replication factor. A write also counts as a read of the replicas that it wrote to.
 *
 * <p>For a set, a put adds the element given as its value. A delete removes the element given as
 * its value, or all elements if the value is empty. For a counter, each put adds a different power
 * of 4 (see {@link #amount}). So a sum shows which increments it includes, and how often.
 */
public final class DataTypeCheck {

    /** The most increments of one counter in a test. Each adds a different power of 4. */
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

    /**
     * The amount of a counter's increment: 4^number, so that a sum shows which increments it
     * includes. The number is at least 0 and below {@link #AMOUNTS}.
     */
    public static long amount(int number) {
        return 1L << (2 * number);
    }

    /** Checks that each increment counts exactly once, unless a delete has seen and removed it. */
    public static Verdict ofCounters(Collection<Access> history, int copies) {
        return check(history, copies, true);
    }

    /**
     * Checks that sets are observed-remove sets: an element is present if and only if it has an add
     * that no removal has seen.
     */
    public static Verdict ofSets(Collection<Access> history, int copies) {
        return check(history, copies, false);
    }

    private static Verdict check(Collection<Access> history, int copies, boolean isCounter) {
        List<Anomaly> anomalies = new ArrayList<>();
        var byKey = history.stream().collect(groupingBy(Access::key, TreeMap::new, toList()));
        for (List<Access> ofKey : byKey.values()) {
            var check = new DataTypeCheck(ofKey, copies, isCounter);
            for (Access read : ofKey) {
                if (!read.isRead() || anomalies.size() >= ANOMALIES_MAX) continue;
                check.whyWrong(read).map(read::wrongRead).ifPresent(anomalies::add);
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
        for (Access add : adds) {
            if (!sees(read, add) || shown.contains(add.value())) continue;
            if (removalsOf(add).noneMatch(removal -> maySee(removal, add) && maySee(read, removal)))
                return Optional.of("it lacks " + add);
        }
        return Optional.empty();
    }

    /**
     * Splits a counter's sum into its increments, each of which added a different power of 4. An
     * increment counted twice is listed twice. Returns the input if it is not a single number.
     */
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
                .filter(removal -> sees(removal, add) && sees(read, removal))
                .anyMatch(removal -> !isOverruled(removal, read));
    }

    /**
     * Whether a counter read may legally include increments that the given delete removed. An
     * increment or another delete that is concurrent with this delete can bring back a replica's
     * old count. So the answer is yes if the read may have seen such a concurrent write.
     */
    private boolean isOverruled(Access delete, Access read) {
        if (!isCounter) return false;
        return Stream.concat(adds.stream(), removals.stream().filter(it -> !it.equals(delete)))
                .filter(write -> maySee(read, write))
                .anyMatch(write -> !sees(delete, write) && !sees(write, delete));
    }

    private boolean sees(Access later, Access earlier) {
        return earlier.isDoneBefore(later.begunNanos())
                && later.replicas() + earlier.replicas() > copies;
    }

    /**
     * Whether {@code later} may have seen {@code earlier}. A write with an unknown outcome may take
     * effect at any later time.
     */
    private static boolean maySee(Access later, Access earlier) {
        return !later.isDoneBefore(earlier.begunNanos());
    }
}
