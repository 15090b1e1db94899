package io.quorate.core.command;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** A corruption check's verdict, from all members' digest reports. All replicas agree on it. */
public sealed interface DigestVerdict {

    /** No two states are known to differ. */
    record Consistent() implements DigestVerdict {}

    /**
     * The states of {@code nodes} are wrong or corrupt. {@code majority} holds the members whose
     * states are intact and agree with the majority; it is empty if no majority is known.
     */
    record Corrupt(SortedSet<NodeId> nodes, SortedSet<NodeId> majority) implements DigestVerdict {}

    /**
     * The members' states differ, and no majority has the same state, so nobody can tell which is
     * right. They may have diverged at any time since the last check to which all sent a digest.
     */
    record Diverged() implements DigestVerdict {}

    /**
     * Whether this verdict allows changing the voters from {@code now} to {@code next}. A corrupt
     * voter is repaired by copying the majority's state, so most voters in {@code next} must be
     * intact. A change that removes only corrupt voters is allowed too. If the states have
     * diverged, nobody can tell which voters are corrupt, so every change is allowed.
     */
    default boolean allows(Set<NodeId> now, Set<NodeId> next) {
        return switch (this) {
            case Consistent _, Diverged _ -> true;
            case Corrupt(SortedSet<NodeId> bad, _) -> {
                long stay = next.stream().filter(bad::contains).count();
                boolean onlyBadOnesGo =
                        now.stream().allMatch(node -> next.contains(node) || bad.contains(node));
                yield 2 * stay < next.size()
                        || (onlyBadOnesGo && stay < now.stream().filter(bad::contains).count());
            }
        };
    }

    /**
     * Derives the verdict from the members' digest reports. A member with corrupt rows still counts
     * toward a majority, using the digest that it computed while applying entries. But its state is
     * never copied to another member.
     *
     * <p>Once the states are known to have diverged, that verdict stays until a majority is known
     * to agree, even if a differing member stops reporting.
     *
     * @param wereDiverged whether the last verdict was {@link Diverged}
     */
    static DigestVerdict of(DigestReports reports, boolean wereDiverged) {
        SortedSet<NodeId> selfReported = new TreeSet<>();
        Map<Result, SortedSet<NodeId>> byResult = new LinkedHashMap<>();
        Map<Result, Integer> votes = new LinkedHashMap<>();
        int voters = 0;
        for (DigestReport report : reports.all()) {
            Result result = report.result();
            if (result instanceof Result.Corrupt) selfReported.add(report.node());
            else byResult.computeIfAbsent(result, _ -> new TreeSet<>()).add(report.node());
            if (report.weight() == Weight.LEARNER) continue;
            voters++;
            votes.merge(votesFor(result), 1, Integer::sum);
        }
        byResult.remove(new Result.Missing());
        Optional<Result> majority = Optional.empty();
        for (Result candidate : byResult.keySet()) {
            if (2 * votes.getOrDefault(candidate, 0) > voters) majority = Optional.of(candidate);
        }
        if (majority.isEmpty() && (wereDiverged || byResult.size() > 1)) return new Diverged();
        if (majority.isEmpty() && !byResult.isEmpty() && hasMajority(votes, voters)) {
            return new Diverged();
        }
        SortedSet<NodeId> corrupt = new TreeSet<>(selfReported);
        if (majority.isPresent()) {
            SortedSet<NodeId> healthy = byResult.remove(majority.get());
            byResult.values().forEach(corrupt::addAll);
            return corrupt.isEmpty() ? new Consistent() : new Corrupt(corrupt, healthy);
        }
        return corrupt.isEmpty() ? new Consistent() : new Corrupt(corrupt, new TreeSet<>());
    }

    private static Result votesFor(Result result) {
        return result instanceof Result.Corrupt(Optional<Result.Computed> expected)
                        && expected.isPresent()
                ? expected.get()
                : result;
    }

    /**
     * Whether a majority of voters report the same digest. A voter that found corrupt rows is
     * counted too, with the digest that it computed while applying log entries.
     */
    private static boolean hasMajority(Map<Result, Integer> votes, int voters) {
        return votes.entrySet().stream()
                .filter(each -> each.getKey() instanceof Result.Computed)
                .anyMatch(each -> 2 * each.getValue() > voters);
    }
}
