package io.quorate.core.state;

import static io.quorate.core.state.TxnGroups.refused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.Bytes;
import io.quorate.core.access.Caller;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Usage;
import io.quorate.core.command.Version;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.table.HistoryUsageTable;
import io.quorate.core.state.txn.PartState;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** The limit on the history of a keyspace with a group of its own. */
@ParameterizedClass
@EnumSource(TxnGroups.Hardship.class)
class HistoryLimitTest {

    private static final long LIMIT = 1_000;

    /** What a change of the key "k" counts, if the value before it has 67 bytes. */
    private static final long CHANGE = 100;

    private static final long CREATION = 1 + HistoryUsageTable.CHANGE_BYTES;
    private static final String VALUE = "v".repeat((int) (CHANGE - CREATION));
    private static final Outcome FULL =
            refused(new Rejection.KeyspaceFull("b", new KeyspaceLimits(0, 0, 0, LIMIT)));

    private final TxnGroups groups;
    private final TxnGroups.Group group;

    HistoryLimitTest(TxnGroups.Hardship hardship) {
        groups = new TxnGroups(hardship);
        group = groups.b;
    }

    private void limit(long bytes) {
        OptionalLong same = OptionalLong.empty();
        group.apply(
                new Command.AlterKeyspace(
                        group.keyspace,
                        new KeyspaceLimits.Alteration(same, same, same, OptionalLong.of(bytes))));
    }

    private long bytes() {
        return group.state.keyspaces().history().bytes();
    }

    private boolean isFull() {
        return group.state.keyspaces().isFull(group.keyspace);
    }

    private Outcome put() {
        return group.apply(group.put("k", VALUE));
    }

    /** Creates the key, and overwrites it until the history has just passed the limit. */
    private void fill() {
        limit(LIMIT);
        for (int i = 0; i <= LIMIT / CHANGE; i++) {
            assertFalse(isFull());
            assertInstanceOf(Outcome.Put.class, put());
        }
        assertEquals(CREATION + LIMIT, bytes());
    }

    @Test
    void overwritesOfOneKeyEndAtTheLimitUntilACompactionMakesRoom() {
        fill();
        long newest = group.state.revision();
        assertTrue(isFull());
        assertEquals(FULL, put());
        group.apply(new Command.Compact(newest + 1));
        assertEquals(FULL, put());

        group.apply(new Command.Compact(newest - 3));
        assertEquals(3 * CHANGE, bytes());
        assertFalse(isFull());
        assertEquals(new Outcome.Put(newest + 1), put());
        group.apply(new Command.Compact(newest + 1));
        assertEquals(0, bytes());
    }

    @Test
    void compactionByAgeMakesRoom() {
        fill();
        group.apply(new Command.CompactOlder(5));
        assertTrue(isFull());
        group.apply(new Command.Clock(5));
        group.apply(new Command.CompactOlder(5));
        assertEquals(0, bytes());
    }

    @Test
    void everyKindOfDeleteWorksAtTheLimitAndCounts() {
        group.apply(new Command.GrantLease(7, 5));
        group.apply(
                new Command.Put(
                        group.keyspace, Bytes.utf8("l"), Bytes.utf8(VALUE), 7, Previous.LEFT_OUT));
        for (String key : List.of("a", "b")) group.apply(group.put(key, VALUE));
        fill();

        group.apply(new Command.Delete(group.keyspace, Bytes.utf8("k")));
        // The fixture expects a write in each step, and the first ones only read.
        Bytes bulk = CommandCodec.encode(new Command.BulkDelete(group.range("a", "c")));
        var entries = List.of(Entry.command(1, group.state.applied().index() + 1, bulk));
        while (group.state.apply(entries).orElseThrow().isEmpty()) {}
        group.apply(new Command.ExpireLeases(5));

        assertEquals(Usage.NONE, group.state.keyspaces().all().getLast().usage());
        assertEquals(CREATION + LIMIT + 4 * CHANGE, bytes());
    }

    @Test
    void onlyChangesUnderALimitCountAndAHigherLimitMakesRoom() {
        put();
        assertEquals(0, bytes());
        limit(1);
        assertInstanceOf(Outcome.Put.class, put());
        assertTrue(isFull());
        for (long bytes : new long[] {LIMIT, 0}) {
            limit(bytes);
            assertInstanceOf(Outcome.Put.class, put());
        }
    }

    @Test
    void aRepeatOfARefusedWriteAndAVoteGetTheRefusal() {
        fill();
        var registered =
                (Outcome.Registered) group.apply(new Command.RegisterClient(5, Command.Order.ANY));
        var once =
                new Command.Once(
                        registered.client(), 1, 1, CommandCodec.encode(group.put("k", "")));
        for (int attempt = 0; attempt < 2; attempt++) assertEquals(FULL, group.apply(once));

        var begun =
                (Outcome.Begun)
                        groups.a.apply(TxnGroups.txn(groups.a.writes("1"), group.writes("1")));
        group.apply(
                new Command.Prepare(begun.id(), Caller.ANONYMOUS, group.writes("1"), List.of()));
        assertEquals(Optional.of(new PartState.Refused(FULL)), group.state.txns().part(begun.id()));
    }

    @Test
    void theCountOutlivesARestore() {
        fill();
        assertTrue(group.state.beginEpoch(0, Members.NONE, 0));
        assertEquals(FULL, put());
        group.apply(new Command.Compact(group.state.revision()));
        assertInstanceOf(Outcome.Put.class, put());
    }

    @Test
    void oneBatchComesToTheSameStateAsMany() {
        TxnGroups.Group other = new TxnGroups(TxnGroups.Hardship.NONE).b;
        var limits =
                new KeyspaceLimits.Alteration(
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        OptionalLong.of(LIMIT));
        List<Command> commands = new ArrayList<>(Collections.nCopies(30, group.put("k", VALUE)));
        commands.set(0, new Command.AlterKeyspace(group.keyspace, limits));
        commands.set(20, new Command.Compact(5));
        List<Entry> batch = new ArrayList<>();
        for (Command command : commands)
            batch.add(
                    Entry.command(
                            1,
                            group.state.applied().index() + batch.size() + 1,
                            CommandCodec.encode(command)));

        assertEquals(
                batch.stream().map(group::apply).toList(), other.state.apply(batch).orElseThrow());
        assertEquals(group.state.digest(), other.state.digest());
    }

    @Test
    void theEventsOfALoadCountAndItsKeysDoNot() {
        limit(LIMIT);
        load(10, new LoadStep.Begin());
        List<LoadStep.Event> events =
                LongStream.range(11, 30)
                        .mapToObj(at ->
                                new LoadStep.Event(
                                        at, 0, Bytes.utf8("k"), Optional.of(Bytes.utf8(VALUE)), 0))
                        .toList();
        assertEquals(new Outcome.Loaded(11), load(10, new LoadStep.Events(events)));
        assertEquals(FULL, load(10, new LoadStep.Events(events.subList(11, 12))));

        load(30, new LoadStep.Begin());
        var key = new KeyVersion(Bytes.utf8("k"), new Version(Bytes.utf8(VALUE), 30, 11, 20, 0));
        assertEquals(new Outcome.Loaded(1), load(30, new LoadStep.BaseKeys(List.of(key))));
        assertEquals(CREATION + LIMIT, bytes());
        load(30, new LoadStep.Finish(30));
        assertEquals(0, bytes());
    }

    private Outcome load(long base, LoadStep step) {
        return group.apply(new Command.Load(group.keyspace, "etcd", base, step));
    }
}
