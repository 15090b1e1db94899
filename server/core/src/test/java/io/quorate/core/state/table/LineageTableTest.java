package io.quorate.core.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Route;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.PlacementChange;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.table.LineageTable.History;
import io.quorate.core.state.table.LineageTable.Origin;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;

final class LineageTableTest {

    private static final Members MEMBERS =
            Members.withoutAddresses(List.of(new NodeId("n1")), List.of());

    private final MemoryStore store = new MemoryStore();
    private final KeyValueMachine state = new KeyValueMachine(store);

    private void apply(Command... commands) {
        for (Command command : commands) {
            long index = state.applied().index() + 1;
            state.apply(List.of(Entry.command(1, index, CommandCodec.encode(command))));
        }
    }

    private List<History> stored() {
        return new KeyValueMachine(store).lineage().committed();
    }

    @Test
    void theFirstIdOfANewClusterStays() {
        apply(new Command.RaiseVersion(ClusterVersion.NEWEST));
        assertTrue(state.lineage().lacksId());
        apply(new Command.SetHistoryId(-7), new Command.SetHistoryId(8));
        assertFalse(state.lineage().lacksId());
        assertEquals(List.of(new History(-7, Origin.NEW_CLUSTER, 0)), stored());
    }

    @Test
    void aRestoreBeforeVersion10WritesNoLineageAndTheUpgradeBeginsIt() {
        apply(new Command.RaiseVersion(9));
        state.beginEpoch(1, MEMBERS, 0);
        assertEquals(List.of(), stored());
        apply(new Command.RaiseVersion(10), new Command.SetHistoryId(7));
        assertEquals(List.of(new History(7, Origin.UPGRADE, state.revision())), stored());
    }

    @Test
    void aRestoreAndAFailoverEachBeginAHistory() {
        apply(new Command.RaiseVersion(ClusterVersion.NEWEST), new Command.SetHistoryId(7));
        state.beginEpoch(1, MEMBERS, 0);
        apply(new Command.SetHistoryId(8));
        long revision = state.revision();
        var next = new LogId(2, state.applied().index() + 1);
        state.apply(List.of(new Entry(next, Entry.Kind.MEMBERSHIP, MEMBERS.inEpoch(2).encode())));
        assertTrue(state.lineage().lacksId());
        assertEquals(
                List.of(
                        new History(7, Origin.NEW_CLUSTER, 0),
                        new History(8, Origin.RESTORE, 0),
                        new History(0, Origin.FAILOVER, revision)),
                stored());
    }

    @Test
    void eachLossOfDataBeginsAHistory() {
        apply(new Command.RaiseVersion(ClusterVersion.NEWEST), new Command.SetHistoryId(7));
        var create =
                new Command.CreateKeyspace(
                        "orders", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE);
        var route =
                Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(new NodeId("n2")), List.of());
        apply(new Command.CreateRoutedKeyspace(create, route));
        var lost = new Command.ChangePlacement(new PlacementChange.MarkLost(new GroupId(2), 0));
        apply(lost, new Command.SetHistoryId(8), lost, new Command.BeginHistory());
        assertEquals(
                List.of(
                        new History(7, Origin.NEW_CLUSTER, 0),
                        new History(8, Origin.FAILOVER, state.revision()),
                        new History(0, Origin.FAILOVER, state.revision())),
                stored());
    }
}
