package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Sets of nodes are written as digits: "12" is n1 and n2. */
final class AvailabilityTest {

    private static SortedSet<NodeId> ids(String digits) {
        var ids = new TreeSet<NodeId>();
        digits.chars().forEach(digit -> ids.add(new NodeId("n" + (char) digit)));
        return ids;
    }

    private static Members voters(String digits) {
        return Members.withoutAddresses(ids(digits), List.of());
    }

    private static TargetMembership to(String digits) {
        return voters(digits).target();
    }

    private static GroupAvailability group(
            String voters, int writeQuorum, String up, String caughtUp) {
        return new GroupAvailability(
                ids(voters), ids(""), writeQuorum, true, ids(up), ids(caughtUp));
    }

    private static GroupAvailability leaderless(String voters, int writeQuorum, String up) {
        return new GroupAvailability(ids(voters), ids(""), writeQuorum, false, ids(up), ids(up));
    }

    private static Ring ring(String replicas, int r, int w) {
        var settings = new RingSettings(replicas.length(), r, w, RingSettings.Conflict.SIBLINGS);
        Bytes secret = Bytes.wrap(new byte[Ring.SECRET_BYTES]);
        return Ring.create(settings, secret, ids(replicas), Zones.NONE);
    }

    private static AvailabilityImpact change(
            Ring ring, String up, String serving, String from, String to) {
        return new RingAvailability(ring, ids(up), ids(serving))
                .ofChange(voters(from), to(to), Zones.NONE, false);
    }

    @Test
    void aVoterThatCatchesUpCannotStandInForOneThatStops() {
        GroupAvailability group = group("123", 0, "123", "23");
        assertEquals(
                new AvailabilityImpact(
                        false, "would have 1 of 3 voters, and needs 2; catching up: n1"),
                group.ofStop(ids("2")));
        assertTrue(group.ofStop(ids("1")).isSafe());
        assertFalse(group.ofChange(voters("123"), to("13")).isSafe());
    }

    @Test
    void aPlacedGroupWhoseMembersWereRemovedHoldsUpNoOtherChange() {
        ReplicaSet lost = ReplicaSet.of(1, voters("3"));
        assertFalse(leaderless("3", 0, "12").ofChange(lost, voters("123"), to("12")).isSafe());
        assertTrue(leaderless("3", 0, "12").ofChange(lost, voters("12"), to("124")).isSafe());
    }

    @Test
    void aSmallWriteQuorumMustKeepEnoughVotersForAnElection() {
        assertTrue(group("12345", 0, "1234", "1234").ofStop(ids("4")).isSafe());
        assertEquals(
                new AvailabilityImpact(
                        false,
                        "would have 3 of 5 voters, and needs 4; down or unable to write: n5"),
                group("12345", 2, "1234", "1234").ofStop(ids("4")));
    }

    @Test
    void aNodeThatOnlySeemsDownMayNotStop() {
        assertFalse(group("123", 0, "1", "1").ofStop(ids("2")).isSafe());
    }

    @Test
    void bothSetsOfAJointGroupMustKeepAQuorum() {
        var joint =
                new GroupAvailability(ids("123"), ids("345"), 0, true, ids("1234"), ids("1234"));
        assertTrue(joint.ofStop(ids("1")).isSafe());
        assertFalse(joint.ofStop(ids("4")).isSafe());
    }

    @Test
    void aGroupThatCannotElectMayLoseDeadVotersButNoOthers() {
        GroupAvailability group = group("1234567", 2, "1234", "1234");
        assertTrue(group.ofChange(voters("1234567"), to("123456")).isSafe());
        assertFalse(group.ofChange(voters("1234567"), to("234567")).isSafe());
    }

    @Test
    void noVoterIsRemovedFromAGroupThatCouldNotFollow() {
        GroupAvailability group = leaderless("12345", 2, "123");
        String why = "has no leader, and needs 4 of 5 voters to elect one; down: n4, n5";
        assertEquals(
                new AvailabilityImpact(false, "cannot follow, because it " + why),
                group.ofChange(voters("12345"), to("1234")));
        assertEquals(why, group.whyBehind(voters("123")));
        assertTrue(leaderless("123", 0, "12").ofChange(voters("123"), to("124")).isSafe());
    }

    @Test
    void aNewcomerCannotReplaceAHealthyReplicaWhileAnotherIsDown() {
        Ring ring = ring("123", 2, 2);
        assertEquals(
                new AvailabilityImpact(
                        false,
                        "would have 1 of 3 replicas, and needs 2 for R=2 W=2; no replica can join"
                                + " without: n1"),
                change(ring, "2345", "23", "12345", "1345"));
        assertTrue(change(ring, "2345", "23", "12345", "2345").isSafe());
        assertTrue(change(ring, "12345", "123", "12345", "1345").isSafe());
    }

    @Test
    void aRingMayNotShrinkBelowItsQuorums() {
        assertFalse(change(ring("123", 1, 3), "123", "123", "123", "12").isSafe());
        assertTrue(change(ring("123", 1, 3), "123", "123", "123", "124").isSafe());
        assertTrue(change(ring("123", 2, 2), "123", "123", "123", "12").isSafe());
    }

    @Test
    void theOnlyCopyMayNotMoveToAVoterThatIsDown() {
        assertFalse(change(ring("1", 1, 1), "1", "1", "12", "2").isSafe());
    }

    @Test
    void aRingThatIsDownAlreadyDoesNotBlockARemoval() {
        assertTrue(change(ring("1", 1, 1), "23", "", "123", "23").isSafe());
    }

    @Test
    void aRemovalSaysWhoseWritesItLoses() {
        assertTrue(
                change(ring("123", 2, 2), "345", "3", "12345", "345")
                        .reason()
                        .endsWith("it loses the writes that only these have: n1, n2"));
    }

    /** The first one is given up within seconds, and its successor cannot join without n2. */
    @Test
    void theSecondOfTwoRemovalsSaysWhoseWritesItLoses() {
        Ring ring = ring("123", 2, 2);
        assertFalse(change(ring, "2345", "23", "12345", "2345").reason().contains("loses"));
        var left = new RingChange.Left(ring.seatOf(new NodeId("n1")).orElseThrow());
        Ring waiting =
                ring.after(new RingChange.Follow(), ids("2345"), Zones.NONE)
                        .after(left, ids("2345"), Zones.NONE);
        String reason = change(waiting, "345", "3", "2345", "345").reason();
        assertTrue(reason.endsWith("it loses the writes that only these have: n2"), reason);
        assertFalse(change(waiting, "2345", "23", "2345", "345").reason().contains("loses"));
    }

    @Test
    void aRemovalThatLosesAcknowledgedWritesIsRefused() {
        Ring ring = ring("123", 2, 2);
        assertFalse(change(ring, "345", "3", "12345", "345").isSafe());
        assertTrue(change(ring, "345", "3", "12345", "2345").isSafe());
        var left = new RingChange.Left(ring.seatOf(new NodeId("n1")).orElseThrow());
        Ring waiting =
                ring.after(new RingChange.Follow(), ids("2345"), Zones.NONE)
                        .after(left, ids("2345"), Zones.NONE);
        assertFalse(change(waiting, "345", "3", "2345", "345").isSafe());
        assertTrue(change(ring("123", 1, 1), "2345", "23", "12345", "2345").isSafe());
    }

    @Test
    void thatIsRefusedAlsoWhileTheLastReplicaCannotWrite() {
        assertFalse(change(ring("123", 2, 2), "45", "", "12345", "345").isSafe());
    }

    @Test
    void aMemberMayBeAddedWhileARingGivesUpReplicasThatWereRemovedEarlier() {
        Ring ring = ring("123", 2, 2).after(new RingChange.Follow(), ids("3"), Zones.NONE);
        assertTrue(change(ring, "3", "3", "3", "34").isSafe());
    }

    @Test
    void aRemovalThatLeavesARingDownSaysWhoseWritesItLoses() {
        String reason = change(ring("123", 2, 1), "345", "3", "12345", "2345").reason();
        assertTrue(reason.endsWith("it loses the writes that only these have: n1"), reason);
    }

    @Test
    void aReplicaMayStopIfRAndWAreLeftAndItHasTransferred() {
        Ring ring = ring("123", 2, 2);
        assertTrue(new RingAvailability(ring, ids("1234"), ids("123")).ofStop(ids("1")).isSafe());
        var joining = new RingAvailability(ring, ids("1234"), ids("12"));
        assertFalse(joining.ofStop(ids("1")).isSafe());
        assertTrue(joining.ofStop(ids("4")).isSafe());
        Ring moving = ring.after(new RingChange.Follow(), ids("234"), Zones.NONE);
        assertEquals(
                new AvailabilityImpact(false, "still takes keys over from n1"),
                new RingAvailability(moving, ids("1234"), ids("23")).ofStop(ids("1")));
    }

    @Test
    void withPlacementTheLastOfWDeadReplicasIsNotRemovedUnasked() {
        Ring ring = ring("12345", 3, 3).after(new RingChange.Follow(), ids("123"), Zones.NONE);
        for (int seat = 0; seat < 5; seat++)
            ring = ring.after(new RingChange.Left(seat), ids("123"), Zones.NONE);
        var availability = new RingAvailability(ring, ids("12"), ids("12"));

        AvailabilityImpact impact =
                availability.ofChange(voters("123"), to("124"), Zones.NONE, true);

        assertTrue(impact.toString().contains("it loses the writes"), impact::toString);
        assertFalse(impact.isSafe());
    }
}
