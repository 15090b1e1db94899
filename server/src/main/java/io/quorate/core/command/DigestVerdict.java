package io.quorate.core.command;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport.Said;
import io.quorate.core.command.DigestReport.Weight;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The verdict of a corruption check, which follows from all members' digest reports. All replicas reach the same
 * one.
 */
public sealed interface DigestVerdict {

    /** No two states are known to differ. */
    record Alike() implements DigestVerdict {}

    /**
     * Some states are wrong or corrupt.
     *
     * @param nodes the members with these states
     * @param majority the members whose states are intact and agree with the majority; empty if
     *     no majority is known
     */
    record Unsound(SortedSet<NodeId> nodes, SortedSet<NodeId> majority) implements DigestVerdict {}

    /**
     * The states differ, or differed when all members last reported, and no majority agrees on one.
     * So nobody can tell which state is right.
     */
    record Divided() implements DigestVerdict {}

    /**
     * Whether a change of the voters leaves enough healthy states. Most of the new voters must not be
     * known to have a bad state, because a state can only be replaced by that of a majority. A
     * change is also allowed if it removes only voters with bad states. While the states have diverged, every change is allowed, because nobody can tell which are bad.
     *
     * @param now the voters without the change
     * @param next the voters after the change
     */
    default boolean allows(Set<NodeId> now, Set<NodeId> next) {
        return switch (this) {
            case Alike _, Divided _ -> true;
            case Unsound(SortedSet<NodeId> bad, _) -> {
                long stay = next.stream().filter(bad::contains).count();
                boolean onlyBadOnesGo =
                        now.stream().allMatch(node -> next.contains(node) || bad.contains(node));
                yield 2 * stay < next.size()
                        || (onlyBadOnesGo && stay < now.stream().filter(bad::contains).count());
            }
        };
    }

    /**
     * Judges reports. The expected digest of a corrupt member counts in the search for a majority,
     * because the member computed it while it applied entries, and not from the corrupt rows. But
     * no member may copy a corrupt state.
     *
     * <p>A known divergence lasts until a majority is known to agree. Silence of one of the differing
     * members does not end it.
     *
     * @param wereDivided whether the last verdict was {@link Divided}
     */
    static DigestVerdict on(DigestReports reports, boolean wereDivided) {
        SortedSet<NodeId> damaged = new TreeSet<>();
        Map<Said, SortedSet<NodeId>> camps = new LinkedHashMap<>();
        Map<Said, Integer> votes = new LinkedHashMap<>();
        int voters = 0;
        for (DigestReport report : reports.all()) {
            Said said = report.said();
            if (said instanceof Said.Damaged) damaged.add(report.node());
            else camps.computeIfAbsent(said, _ -> new TreeSet<>()).add(report.node());
            if (report.weight() == Weight.LEARNER) continue;
            voters++;
            votes.merge(votesFor(said), 1, Integer::sum);
        }
        camps.remove(new Said.Silent());
        Optional<Said> majority = Optional.empty();
        for (Said camp : camps.keySet()) {
            if (2 * votes.getOrDefault(camp, 0) > voters) majority = Optional.of(camp);
        }
        if (majority.isEmpty() && (wereDivided || camps.size() > 1)) return new Divided();
        if (majority.isEmpty() && !camps.isEmpty() && hasMajority(votes, voters)) {
            return new Divided();
        }
        SortedSet<NodeId> unsound = new TreeSet<>(damaged);
        if (majority.isPresent()) {
            SortedSet<NodeId> sound = camps.remove(majority.get());
            camps.values().forEach(unsound::addAll);
            return unsound.isEmpty() ? new Alike() : new Unsound(unsound, sound);
        }
        return unsound.isEmpty() ? new Alike() : new Unsound(unsound, new TreeSet<>());
    }

    private static Said votesFor(Said said) {
        return said instanceof Said.Damaged(Optional<Said.Comes> kept) && kept.isPresent()
                ? kept.get()
                : said;
    }

    /** Whether most voters should have the same state, even if some of them have corrupt rows. */
    private static boolean hasMajority(Map<Said, Integer> votes, int voters) {
        return votes.entrySet().stream()
                .anyMatch(
                        each ->
                                each.getKey() instanceof Said.Comes
                                        && 2 * each.getValue() > voters);
    }
}
