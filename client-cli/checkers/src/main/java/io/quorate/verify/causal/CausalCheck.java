package io.quorate.verify.causal;

import static java.util.stream.Collectors.collectingAndThen;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.quorate.verify.Anomaly;
import io.quorate.verify.Verdict;

import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Checks each read against each {@link Promise}, in time quadratic in the operations per key. */
public final class CausalCheck {

    /** The most anomalies to report for one promise. */
    private static final int ANOMALIES_MAX = 100;

    private record Pair(int reader, int writer) {}

    private final int copies;
    private final Map<Pair, Long> observedNanos = new HashMap<>();
    private final Map<Promise, Verdict> verdicts = new EnumMap<>(Promise.class);

    private CausalCheck(int copies) {
        this.copies = copies;
        for (Promise promise : Promise.values()) verdicts.put(promise, new Verdict.Holds(0));
    }

    /**
     * Checks a history against each consistency guarantee. Each verdict counts the reads to which
     * its guarantee applied.
     */
    public static Map<Promise, Verdict> of(Collection<Access> history, int copies) {
        List<Access> all =
                history.stream().sorted(Comparator.comparingLong(Access::begunNanos)).toList();
        Map<String, Lineage> keys =
                all.stream()
                        .collect(
                                groupingBy(Access::key, collectingAndThen(toList(), Lineage::new)));
        var check = new CausalCheck(copies);
        for (Access read : all) {
            if (!read.isRead()) continue;
            check.siblings(read, keys.get(read.key()));
            check.knowledge(read, keys.get(read.key()));
        }
        return check.verdicts;
    }

    private void siblings(Access read, Lineage key) {
        Optional<String> wrong = Optional.empty();
        if (key.replaced(read).intersects(key.live(read)))
            wrong = Optional.of("one of these values has replaced another");
        for (String value : read.seen()) {
            Optional<Access> put = key.source(value, read);
            if (put.isEmpty()) wrong = Optional.of("no put has stored " + value);
            else if (read.session() != 0 && put.get().session() != 0) observe(read, put.get());
        }
        note(Promise.EXACT_SIBLINGS, read, wrong);
    }

    private void observe(Access read, Access put) {
        observedNanos.merge(new Pair(read.session(), put.session()), put.begunNanos(), Math::max);
    }

    private void knowledge(Access read, Lineage key) {
        Predicate<Access> isKnown = key.knownTo(read);
        Map<Promise, Optional<String>> found = new EnumMap<>(Promise.class);
        for (Access other : key.accesses()) {
            if (!other.isDoneBefore(read.begunNanos())) continue;
            var sessions = new Pair(read.session(), other.session());
            long observed = observedNanos.getOrDefault(sessions, Long.MIN_VALUE);
            boolean knows = isKnown.test(other);
            for (Promise promise : verdicts.keySet()) {
                if (!promise.binds(read, other, copies, observed)) continue;
                if (knows) found.putIfAbsent(promise, Optional.empty());
                else found.put(promise, Optional.of("it has missed " + other));
            }
        }
        found.forEach((promise, wrong) -> note(promise, read, wrong));
    }

    private void note(Promise promise, Access read, Optional<String> wrong) {
        if (verdicts.get(promise) instanceof Verdict.Violated(List<Anomaly> all)
                && all.size() == ANOMALIES_MAX) return;
        Verdict verdict = Verdict.of(1, wrong.map(read::wrongRead).stream().toList());
        verdicts.merge(promise, verdict, Verdict::and);
    }
}
