package io.quorate.core.paxos.synod;

import static io.quorate.core.paxos.PaxosFixture.accepted;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The classic executions of single-decree Paxos, with the acceptors a, b and c. Each line is a
 * ballot's phase, whom its messages reach, and what comes of it. A proposer that is free proposes
 * the value that is named after its ballot.
 */
class SynodTest {

    private final Map<NodeId, Ballot> promised = new TreeMap<>();
    private final Map<NodeId, Vote> votes = new TreeMap<>();
    private final Map<Long, Vote> proposals = new TreeMap<>();
    private final Map<Long, Set<NodeId>> acceptors = new TreeMap<>();
    private final Quorums quorums = Quorums.of(Members.withoutAddresses(nodes("abc"), List.of()));

    @Test
    void aProposerThatFailsAfterItsPromisesBindsNobody() {
        play(
                """
                2 prepares ab: proposes v2
                3 prepares bc: proposes v3
                3 asks bc: v3 is chosen
                """);
    }

    @Test
    void aValueThatOneAcceptorReportsMayBeChosen() {
        play(
                """
                2 prepares ab: proposes v2
                2 asks a: open
                3 prepares ac: proposes v2
                3 asks bc: v2 is chosen
                """);
    }

    @Test
    void duellistsChooseNothingUntilOneWaits() {
        play(
                """
                2 prepares ab: proposes v2
                3 prepares bc: proposes v3
                2 asks bc: open
                4 prepares ab: proposes v4
                3 asks ab: open
                4 asks ab: v4 is chosen
                """);
    }

    @Test
    void aLateAcceptorChangesNothing() {
        play(
                """
                2 prepares ab: proposes v2
                3 prepares bc: proposes v3
                3 asks bc: v3 is chosen
                2 asks abc: open
                2 prepares abc: no quorum
                4 prepares ab: proposes v3
                """);
    }

    @Test
    void aRecoveredLeaderFinishesTheValueOfAnother() {
        play(
                """
                2 prepares ab: proposes v2
                2 asks a: open
                3 prepares bc: proposes v3
                3 asks c: open
                4 prepares ac: proposes v3
                4 asks ab: v3 is chosen
                """);
    }

    @Test
    void aMajorityFromTwoBallotsHasChosenNothing() {
        play(
                """
                2 prepares ab: proposes v2
                2 asks a: open
                3 prepares bc: proposes v3
                3 asks c: open
                4 prepares ab: proposes v2
                4 asks b: open
                5 prepares ac: proposes v3
                5 asks abc: v3 is chosen
                """);
    }

    private void play(String transcript) {
        for (String line : transcript.lines().toList()) {
            String[] words = line.split(":? ", 4);
            var ballot = new Ballot(Long.parseLong(words[0]), new NodeId("proposer"));
            List<NodeId> reached = nodes(words[2]);
            assertEquals(
                    words[3],
                    words[1].equals("prepares") ? prepare(ballot, reached) : ask(ballot, reached),
                    line);
        }
    }

    private String prepare(Ballot ballot, List<NodeId> reached) {
        var promisers = new TreeSet<>(reached);
        promisers.removeIf(it -> !Synod.mayPromise(promised.getOrDefault(it, ballot), ballot));
        promisers.forEach(it -> promised.put(it, ballot));
        if (!quorums.isQuorum(Purpose.ELECT, promisers)) return "no quorum";
        List<Vote> reported =
                promisers.stream().filter(votes::containsKey).map(votes::get).toList();
        long origin = Synod.mustPropose(reported).map(Vote::origin).orElse(ballot.round());
        proposals.put(ballot.round(), new Vote(ballot.round(), origin));
        return "proposes v" + origin;
    }

    private String ask(Ballot ballot, List<NodeId> reached) {
        Vote vote = proposals.get(ballot.round());
        Set<NodeId> accepted = acceptors.computeIfAbsent(ballot.round(), _ -> new TreeSet<>());
        for (NodeId acceptor : reached) {
            if (!Synod.mayAccept(promised.getOrDefault(acceptor, ballot), ballot)) continue;
            promised.put(acceptor, ballot);
            votes.put(acceptor, vote);
            accepted.add(acceptor);
        }
        return Synod.isChosen(quorums, accepted) ? "v" + vote.origin() + " is chosen" : "open";
    }

    private static List<NodeId> nodes(String letters) {
        return letters.chars().mapToObj(Character::toString).map(NodeId::new).toList();
    }
}
