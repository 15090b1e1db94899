package io.quorate.replica.standby;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.command.Usage;
import io.quorate.core.directory.Directory;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Member;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange.BeginMove;
import io.quorate.core.placement.PlacementChange.EndMove;
import io.quorate.core.placement.ReplicaMove;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

final class ProposedMoveEndsTest {

    private static final GroupId GROUP = new GroupId(2);
    private static final NodeId OLD = new NodeId("n1");
    private static final NodeId NEW = new NodeId("n2");

    @Test
    void anUncommittedEndOfTheOpenMoveGivesUpOneOfItsReplicas() {
        assertEquals(Set.of(NEW), holdersAfter(new EndMove(GROUP, 1, true)));
        assertEquals(Set.of(OLD), holdersAfter(new EndMove(GROUP, 1, false)));
    }

    @Test
    void theEndOfAnotherMoveChangesNothing() {
        assertEquals(Set.of(OLD, NEW), holdersAfter(new EndMove(GROUP, 2, true)));
    }

    private static Set<NodeId> holdersAfter(EndMove end) {
        var voter = Member.Suffrage.VOTER;
        var cluster =
                new Members(
                        Members.Phase.SETTLED,
                        Stream.of(OLD, NEW)
                                .map(id -> new Member(id, "", OptionalLong.of(1), voter, voter))
                                .toList(),
                        List.of());
        var keyspace =
                new Keyspace(
                        2,
                        "k",
                        1,
                        Keyspace.Replication.CONSENSUS,
                        KeyspaceLimits.NONE,
                        new Usage(0, 0),
                        Keyspace.Stage.LIVE);
        Directory placed =
                Directory.EMPTY.with(
                        keyspace,
                        Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(OLD), List.of()));
        var move =
                new BeginMove(
                        GROUP, 0, Optional.of(OLD), Optional.of(NEW), ReplicaMove.Reason.OPERATOR);
        Entry proposal = Entry.command(1, 9, CommandCodec.encode(new Command.ChangePlacement(end)));
        var tail =
                new LogTail(
                        EngineKind.RAFT,
                        List.of(
                                new LogTail.Accepted(Entry.noOp(1, 8), 1),
                                new LogTail.Accepted(proposal, 1)));
        Directory moving = PlacementRules.apply(move, placed, cluster);
        return ProposedMoveEnds.apply(tail, moving, cluster)
                .replicasOf(GROUP)
                .orElseThrow()
                .nodes();
    }
}
