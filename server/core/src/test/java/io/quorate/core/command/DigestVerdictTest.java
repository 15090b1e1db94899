package io.quorate.core.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Each letter is a member: a and b report that digest, x reports corruption, and - does not report.
 */
class DigestVerdictTest {

    @Test
    void equalReportsAreConsistent() {
        var alike = new DigestVerdict.Consistent();
        assertEquals(alike, DigestVerdict.of(DigestReports.NONE, false));
        assertEquals(alike, verdict("aaa", ""));
        assertEquals(alike, verdict("a--", ""));
        assertEquals(alike, verdict("---", ""));
        assertEquals(alike, verdict("aa-", "aa"));
    }

    @Test
    void whoDiffersFromAMajorityIsCorrupt() {
        assertEquals(corrupt(nodes(3), nodes(1, 2)), verdict("aab", ""));
        assertEquals(corrupt(nodes(1), nodes(2, 3)), verdict("baa", ""));
        assertEquals(corrupt(nodes(4, 5), nodes(1, 2, 3)), verdict("aaabb", ""));
        assertEquals(corrupt(nodes(2), nodes(1, 3, 5)), verdict("aba-a", ""));
        assertEquals(corrupt(nodes(3), nodes(1, 2, 4)), verdict("aab", "a"));
        assertEquals(corrupt(nodes(4), nodes(1, 2, 3)), verdict("aaa", "b"));
    }

    /** No state is replaced then, because a minority must not overrule silent members. */
    @Test
    void withNoMajorityNobodyIsCorrupt() {
        var divided = new DigestVerdict.Diverged();
        assertEquals(divided, verdict("ab", ""));
        assertEquals(divided, verdict("ab-", ""));
        assertEquals(divided, verdict("aabb", ""));
        assertEquals(divided, verdict("aab--", ""));
        assertEquals(divided, verdict("a--", "bbb"));
        assertEquals(divided, verdict("abx", ""));
    }

    /** A member that does not report may still be the one that differs. */
    @Test
    void aDivergenceLastsUntilAMajorityAgrees() {
        var divided = new DigestVerdict.Diverged();
        assertEquals(divided, afterDivision("a-"));
        assertEquals(divided, afterDivision("--"));
        assertEquals(divided, afterDivision("aa--"));
        assertEquals(divided, afterDivision("ax-"));
        assertEquals(new DigestVerdict.Consistent(), afterDivision("a"));
        assertEquals(new DigestVerdict.Consistent(), afterDivision("aa-"));
        assertEquals(corrupt(nodes(2), nodes(1, 3)), afterDivision("aba"));
    }

    @Test
    void aMemberThatReportsCorruptionIsAlwaysCorrupt() {
        assertEquals(corrupt(nodes(3), nodes(1, 2)), verdict("aax", ""));
        assertEquals(corrupt(nodes(2), nodes()), verdict("ax-", ""));
        assertEquals(corrupt(nodes(1), nodes()), verdict("x", ""));
        assertEquals(corrupt(nodes(3, 4), nodes(1, 2, 5)), verdict("aabxa", ""));
    }

    /** The expected digest does not come from the rows, so two corrupt states still outvote one. */
    @Test
    void theExpectedDigestOfACorruptMemberCounts() {
        assertEquals(corrupt(nodes(2, 3), nodes(1)), verdict("aAA", ""));
        assertEquals(corrupt(nodes(1, 2, 3), nodes(4)), verdict("AAA", "a"));
        assertEquals(corrupt(nodes(2), nodes(1)), verdict("aA-", ""));
        assertEquals(corrupt(nodes(2, 3), nodes()), verdict("aBC", ""), "kept wrongly");
        assertEquals(corrupt(nodes(1, 2, 3), nodes()), verdict("AAA", ""), "nobody has it");
        assertEquals(corrupt(nodes(2, 3), nodes(1)), afterDivision("aAA"));
    }

    /** The last intact one may be the one that is wrong. */
    @Test
    void anIntactStateIsNotTrustedAgainstTheExpectedDigestOfAMajority() {
        assertEquals(new DigestVerdict.Diverged(), verdict("bAA", ""));
    }

    @Test
    void aChangeLeavesAMajorityOfHealthyVoters() {
        DigestVerdict third = verdict("aab", "");
        assertTrue(third.allows(nodes(1, 2, 3), nodes(1, 2)));
        assertTrue(third.allows(nodes(1, 2, 3), nodes(1, 2, 3, 4)));
        assertTrue(third.allows(nodes(1, 2, 3), nodes(1, 3, 4)), "a new voter is caught up");
        assertFalse(third.allows(nodes(1, 2, 3), nodes(1, 3)));
        assertFalse(third.allows(nodes(1, 2, 3), nodes(3)));
        DigestVerdict learner = verdict("a", "b");
        assertFalse(learner.allows(nodes(1), nodes(1, 2)), "a learner becomes a voter");
        DigestVerdict alike = verdict("aa-", "");
        assertTrue(alike.allows(nodes(1, 2, 3), nodes(1, 3)), "silence is not a difference");
    }

    @Test
    void withACorruptMajorityAChangeMayOnlyRemoveCorruptVoters() {
        DigestVerdict most = verdict("axx", "");
        assertTrue(most.allows(nodes(1, 2, 3), nodes(1, 2)));
        assertTrue(most.allows(nodes(1, 2, 3), nodes(1, 3, 4)));
        assertFalse(most.allows(nodes(1, 2, 3), nodes(2, 3)));
        assertFalse(most.allows(nodes(1, 2, 3), nodes(1, 2, 3, 4)), "none goes");
        assertFalse(most.allows(nodes(1, 2, 3), nodes(2, 4)), "a sound one goes, too");
    }

    /** The operator chooses whose state to keep, and may do so by a membership change. */
    @Test
    void divergedStatesForbidNoChange() {
        assertTrue(verdict("ab", "").allows(nodes(1, 2), nodes(1)));
        assertTrue(verdict("ab", "").allows(nodes(1, 2), nodes(2)));
    }

    private static DigestVerdict verdict(String voters, String learners) {
        return DigestVerdict.of(reports(voters, learners), false);
    }

    private static DigestVerdict afterDivision(String voters) {
        return DigestVerdict.of(reports(voters, ""), true);
    }

    private static DigestReports reports(String voters, String learners) {
        List<DigestReport> reports = new ArrayList<>();
        for (char said : voters.toCharArray()) add(reports, Weight.VOTER, said);
        for (char said : learners.toCharArray()) add(reports, Weight.LEARNER, said);
        return new DigestReports(7, reports);
    }

    private static void add(List<DigestReport> reports, Weight weight, char said) {
        Result what =
                switch (said) {
                    case 'x' -> new Result.Corrupt();
                    case '-' -> new Result.Missing();
                    case 'A', 'B', 'C' ->
                            new Result.Corrupt(Optional.of(comes(Character.toLowerCase(said))));
                    default -> comes(said);
                };
        reports.add(new DigestReport(new NodeId("n" + (reports.size() + 1)), weight, what));
    }

    private static Result.Computed comes(char said) {
        return new Result.Computed(5, new Digest(1, said));
    }

    private static DigestVerdict corrupt(SortedSet<NodeId> nodes, SortedSet<NodeId> majority) {
        return new DigestVerdict.Corrupt(nodes, majority);
    }

    private static SortedSet<NodeId> nodes(int... numbers) {
        SortedSet<NodeId> nodes = new TreeSet<>();
        for (int number : numbers) nodes.add(new NodeId("n" + number));
        return nodes;
    }
}
