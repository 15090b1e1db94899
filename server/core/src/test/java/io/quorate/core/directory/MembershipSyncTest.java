package io.quorate.core.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

final class MembershipSyncTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final Members FIRST =
            Members.ofVoters(new TreeMap<>(Map.of(N1, "a:1", N2, "a:2")));

    private static Members after(Members members, MembershipChange change) {
        var aim = assertInstanceOf(MembershipChange.Result.Valid.class, change.from(members));
        return members.towards(aim.target()).settled();
    }

    private static Members followed(Members group, Members cluster) {
        return MembershipSync.steps(group, cluster).stream()
                .findFirst()
                .map(step -> followed(after(group, step), cluster))
                .orElse(group);
    }

    @Test
    void aGroupFollowsAReplacementEvenAtTheSameAddress() {
        for (String address : List.of("a:3", "a:2")) {
            Members cluster = after(FIRST, new MembershipChange.Replace(N2, N3, address));
            assertEquals(cluster, followed(FIRST, cluster));
        }
    }

    @Test
    void aNodeVotesInNoGroupWhileItCatchesUpInGroupOne() {
        var aim = new MembershipChange.Replace(N2, N3, "a:3").from(FIRST);
        Members catchingUp =
                FIRST.towards(assertInstanceOf(MembershipChange.Result.Valid.class, aim).target());
        Members group = followed(FIRST, catchingUp);
        assertEquals(Set.of(N3), group.learners());
        assertEquals(Set.of(N1, N2, N3), followed(group, catchingUp.joint()).voters());
        assertEquals(catchingUp.settled(), followed(group, catchingUp.settled()));
    }

    @Test
    void aGroupFollowsASwitchoverAndNoOldClusterUndoesIt() {
        Members east =
                after(FIRST, new MembershipChange.AddLearners(new TreeMap<>(Map.of(N3, "a:3"))));
        Members west = after(east, new MembershipChange.Switchover(new TreeSet<>(Set.of(N3)), 1));

        Members group = followed(east, west);

        assertEquals(Set.of(N3), group.voters());
        assertEquals(Set.of(N1, N2), group.learners());
        assertEquals(List.of(), MembershipSync.steps(group, east));
    }

    @Test
    void aLeaderThatKnowsAnOldClusterTakesNothingBack() {
        Members group = after(FIRST, new MembershipChange.Replace(N2, N3, "a:3"));
        assertEquals(List.of(), MembershipSync.steps(group, FIRST));
        assertEquals(List.of(), MembershipSync.steps(group, Members.NONE));
    }

    @Test
    void aRemovedIdThatAnOldClusterNamesKeepsNoNewNodeOut() {
        Members group = after(FIRST, new MembershipChange.Remove(new TreeSet<>(Set.of(N2))));
        Members old =
                after(FIRST, new MembershipChange.AddLearners(new TreeMap<>(Map.of(N3, "a:3"))));
        assertEquals(Set.of(N1, N3), followed(group, old).ids());
    }

    @Test
    void aLearnerStaysALearnerAndAMovedMemberMoves() {
        Members cluster =
                after(FIRST, new MembershipChange.AddLearners(new TreeMap<>(Map.of(N3, "a:3"))));
        cluster = after(cluster, new MembershipChange.Readdress(new TreeMap<>(Map.of(N1, "b:1"))));
        assertEquals(cluster, followed(FIRST, cluster));
    }

    @Test
    void aVoterThatStaysAsALearnerDuringItsReplacementLosesItsVoteInEachGroup() {
        var aim = new MembershipChange.Replace(N2, N3, "a:3").from(FIRST);
        Members replacing =
                FIRST.towards(assertInstanceOf(MembershipChange.Result.Valid.class, aim).target());
        Members cluster =
                after(
                        replacing,
                        new MembershipChange.AddLearners(new TreeMap<>(Map.of(N2, "a:2"))));

        assertEquals(Set.of(N2), cluster.learners());
        assertEquals(cluster, followed(followed(FIRST, replacing), cluster));
    }
}
