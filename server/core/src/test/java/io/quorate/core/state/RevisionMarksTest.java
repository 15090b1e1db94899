package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Members;
import io.quorate.core.state.table.RevisionMarkTable;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** A new keyspace begins above the revisions that its clients may have seen. */
class RevisionMarksTest {

    private static final long HIGH = 7_000_000_000_000L;
    private static final List<NodeId> NODES = List.of(new NodeId("n1"));
    private static final Members MEMBERS = Members.withoutAddresses(NODES, List.of());
    private static final Route.InGroup PLAIN =
            new Route.InGroup(EngineKind.RAFT, MEMBERS).withFirstRevision(1);

    private final TxnGroups groups = new TxnGroups(TxnGroups.Hardship.RESTART);
    private final TxnGroups.Group first = groups.a;

    private TxnGroups.Group restore(String name, long saved, long floor) {
        var load = Optional.of(new Route.InitialLoad("file", saved));
        TxnGroups.Group group = groups.create(name, PLAIN.withLoad(load).withFirstRevision(floor));
        group.apply(new Command.Load(group.keyspace, "file", saved, new LoadStep.Finish(saved)));
        return group;
    }

    private long writeAndDelete(TxnGroups.Group group) {
        group.apply(group.put("k", "v"));
        first.apply(new Command.DeleteKeyspace(group.keyspace));
        return group.state.revision();
    }

    private static void assertAbove(long seen, TxnGroups.Group group) {
        assertTrue(group.state.revision() > seen, () -> group.state.revision() + " <= " + seen);
        assertTrue(group.state.jumps().watchableFrom(seen + 1) > seen + 1, "a watch goes on");
    }

    @Test
    void aNewNameBeginsAtZero() {
        writeAndDelete(restore("shop", HIGH, 1));
        assertEquals(0, groups.create("other", PLAIN).state.revision());
    }

    @Test
    void anOlderFileIsRestoredAboveANewerOneUnderAnyName() {
        long seen = writeAndDelete(restore("shop", HIGH, 1));
        TxnGroups.Group again = restore("shop", 5, 1);
        assertAbove(seen, again);
        assertAbove(writeAndDelete(again), restore("shop-2", 5, 1));
    }

    @Test
    void aRestoreBeginsAboveTheOperatorsFloor() {
        assertAbove(HIGH, restore("shop", 5, HIGH));
    }

    @Test
    void aNameThatIsCreatedAgainBeginsAboveItsLastRevisionInAnyGroup() {
        long seen = writeAndDelete(groups.create("shop", PLAIN));
        TxnGroups.Group again = groups.create("shop", PLAIN);
        assertAbove(seen, again);
        seen = writeAndDelete(again);

        var shared = first.apply(UsersFixture.create("shop"));
        assertAbove(seen, first);
        seen = first.state.revision();
        first.apply(new Command.DeleteKeyspace(((Outcome.OfKeyspace) shared).keyspace().id()));
        assertAbove(seen, groups.create("shop", PLAIN));
    }

    @Test
    void aKeyspaceThatIsCreatedAgainCanStillBeLoaded() {
        long seen = writeAndDelete(groups.create("shop", PLAIN));
        TxnGroups.Group again = groups.create("shop", PLAIN);
        again.apply(new Command.Load(again.keyspace, "etcd", 0, new LoadStep.Begin()));
        assertEquals(
                new Outcome.Loaded(0),
                again.apply(new Command.Load(again.keyspace, "etcd", 0, new LoadStep.Finish(0))));
        assertAbove(seen, again);
    }

    @Test
    void aRecordedRevisionOutlivesItsGroup() {
        assertFalse(first.state.revisionMarks().lags("b", 1_000));
        assertTrue(first.state.revisionMarks().lags("b", HIGH));
        first.apply(new Command.RecordRevision("b", HIGH));
        assertFalse(first.state.revisionMarks().lags("b", HIGH + 1_000));

        first.apply(new Command.DeleteKeyspace(groups.b.keyspace));
        assertAbove(HIGH + 1_000, groups.create("b", PLAIN));
    }

    @Test
    void aFailoverPassesAKeyspaceThatItHasLost() {
        first.apply(new Command.RecordRevision("b", HIGH));
        var lost = new RevisionMarksTest();
        lost.first.apply(new Command.RecordRevision("b", HIGH));
        long seen = lost.restore("shop", 5, 1).state.revision();

        first.apply(MEMBERS.promoted(NODES, 1).entry(1, first.state.applied().index() + 1));

        assertAbove(seen, groups.create("shop", PLAIN));
    }

    @Test
    void aRestoredClusterPassesAKeyspaceThatWasRestoredAfterItsBackup() {
        first.apply(new Command.RecordRevision("c", HIGH));
        long markOfBackup = first.state.revisionMarks().ofCluster(first.state.revision());
        first.apply(new Command.DeleteKeyspace(groups.b.keyspace));
        long seen = restore("b", 5, 1).state.revision();

        // This cluster id has the shortest jump.
        assertTrue(groups.b.state.beginEpoch(0, Members.NONE, markOfBackup));

        assertAbove(seen, groups.b);
    }

    @Test
    void aTenantWithHugeRevisionsRaisesNoOtherKeyspace() {
        restore("greedy", Limits.REVISION_FLOOR_MAX * 2, 1);
        long seen = writeAndDelete(restore("near", Limits.REVISION_FLOOR_MAX / 2, 1));
        first.apply(new Command.RecordRevision("b", Limits.REVISION_FLOOR_MAX / 4));
        assertTrue(restore("shop", 5, 1).state.revision() < HIGH);
        assertTrue(first.state.revisionMarks().ofCluster(first.state.revision()) < HIGH);

        var shared = (Outcome.OfKeyspace) first.apply(UsersFixture.create("near"));
        assertTrue(first.state.revision() < HIGH);
        first.apply(new Command.DeleteKeyspace(shared.keyspace().id()));
        assertAbove(seen, groups.create("near", PLAIN));
    }

    @Test
    void aHugeFloorOfTheOperatorCountsForTheWholeCluster() {
        long seen = writeAndDelete(restore("shop", 5, Limits.REVISION_FLOOR_MAX / 2));
        assertAbove(seen, restore("shop-2", 5, 1));
    }

    @Test
    void aFullTableForgetsNamesButNotTheirMarks() {
        var marks = new KeyValueMachine(new MemoryStore()).revisionMarks();
        int names = RevisionMarkTable.NAMES_MAX + 5;
        for (int i = 1; i <= names; i++) marks.raise("k" + i, i);

        assertEquals(RevisionMarkTable.NAMES_MAX + 1, marks.now().size());
        for (int i = 1; i <= names; i++) assertEquals(Math.max(5, i), marks.of("k" + i));
    }
}
