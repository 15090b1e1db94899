package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keys;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.table.HistoryHoldTable;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.OptionalLong;

/** What a save can hold, and for how long. */
class HistoryHoldTest {

    private static final long IDLE = HistoryHoldTable.IDLE_NANOS_MAX;

    private final TxnGroups.Group group = new TxnGroups(TxnGroups.Hardship.RESTART).b;

    private Outcome hold(long id) {
        return group.apply(new Command.HoldHistory(group.keyspace, id, false));
    }

    private void holdRevisionOneAndCompactToThree() {
        group.apply(group.put("k", "1"));
        hold(7);
        group.apply(group.put("k", "2"));
        group.apply(group.put("k", "3"));
        group.apply(new Command.Compact(3));
    }

    @Test
    void aCompactionPassesAHoldButItsRowsStayUntilTheRelease() {
        holdRevisionOneAndCompactToThree();
        assertEquals(3, group.state.compactedRevision());
        assertEquals(1, group.state.keptRevision());

        group.apply(new Command.HoldHistory(group.keyspace, 7, true));
        assertEquals(3, group.state.keptRevision());
    }

    @Test
    void aHoldEndsUnlessItIsRenewed() {
        holdRevisionOneAndCompactToThree();
        group.apply(new Command.ExpireLeases(IDLE - 1));
        hold(7);
        group.apply(new Command.ExpireLeases(IDLE));
        assertEquals(1, group.state.keptRevision());
        assertEquals(OptionalLong.of(2 * IDLE - 1), group.state.nextDeadline());

        group.apply(new Command.ExpireLeases(2 * IDLE - 1));
        hold(7);
        assertEquals(3, group.state.keptRevision());
    }

    @Test
    void aRenewedHoldEndsWhenItKeepsTooMuch() {
        var store = new MemoryStore();
        var holds = new HistoryHoldTable(store, new IncrementalDigest(store));
        var hold = new Command.HoldHistory(1, 7, false);
        for (long expected : new long[] {1, 9}) {
            holds.apply(hold, 1, 0);
            holds.count(1, HistoryHoldTable.BYTES_MAX / 2);
            holds.commit();
            assertEquals(expected, holds.lowest(9));
        }
    }

    /** The digest covers what each hold has counted. */
    @Test
    void aBulkDeleteCountsTowardAHoldAsAnOrdinaryDeleteDoes() {
        TxnGroups.Group twin = new TxnGroups(TxnGroups.Hardship.RESTART).b;
        for (TxnGroups.Group each : List.of(group, twin)) {
            each.apply(each.put("a", "1"));
            each.apply(each.put("b", "22"));
            each.apply(new Command.HoldHistory(each.keyspace, 7, false));
        }
        var all = new Keys.Range(group.keyspace, Bytes.EMPTY, Bytes.EMPTY);
        assertEquals(new Outcome.Deleted(3, 2), group.apply(new Command.BulkDelete(all)));
        twin.apply(new Command.Delete(all, Previous.LEFT_OUT));
        assertEquals(twin.state.digest(), group.state.digest());
    }

    @Test
    void aGroupKeepsOnlySoManyHolds() {
        for (int id = 0; id < HistoryHoldTable.HOLDS_MAX; id++) hold(id);
        assertInstanceOf(Outcome.Refused.class, hold(-1));
        assertEquals(new Outcome.Nothing(), hold(0));
    }

    @Test
    void aLoadEndsAllHolds() {
        hold(7);
        group.apply(new Command.Load(group.keyspace, "etcd", 5, new LoadStep.Begin()));
        group.apply(new Command.Load(group.keyspace, "etcd", 5, new LoadStep.Finish(5)));
        assertEquals(6, group.state.keptRevision());
    }
}
