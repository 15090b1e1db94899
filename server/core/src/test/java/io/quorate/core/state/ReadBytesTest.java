package io.quorate.core.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rejection;
import io.quorate.core.engine.Entry;
import io.quorate.core.store.MemoryStore;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** A transaction may count and compare large versions, and all replicas do nothing else then. */
class ReadBytesTest {

    private static final int KEYS = Limits.ENTRY_READ_BYTES_MAX >> 20;
    private static final Bytes VALUE = Bytes.wrap(new byte[1 << 20]);
    private static final Outcome REFUSED =
            new Outcome.Refused(new Rejection.TooManyBytes(Limits.ENTRY_READ_BYTES_MAX));

    private final KeyValueMachine machine = new KeyValueMachine(new MemoryStore());

    @BeforeEach
    void fill() {
        for (int i = 0; i < KEYS; i++) {
            apply(CommandCodec.encode(new Command.Put(1, key(i), VALUE)));
        }
    }

    /** Each version has some bytes beside its value, so the last one is too much. */
    @Test
    void ofARangeAreBounded() {
        assertEquals(REFUSED, byNewerRules(count(key(KEYS))));
        assertEquals(found(KEYS - 1), byNewerRules(count(key(KEYS - 1))));
    }

    @Test
    void ofSingleKeysAreBounded() {
        var isFirst = new Compare.Test.Number(Compare.Field.VERSION, Compare.Relation.EQUAL, 1);
        List<Compare> all =
                IntStream.range(0, KEYS)
                        .mapToObj(i -> new Compare(new Keys.One(1, key(i)), isFirst))
                        .toList();
        assertEquals(REFUSED, byNewerRules(new Command.Txn(all, List.of(), List.of())));
        assertEquals(
                new Outcome.Txn(KEYS, Outcome.Branch.SUCCESS, List.of()),
                byNewerRules(new Command.Txn(all.subList(1, KEYS), List.of(), List.of())));
    }

    /** An old log may have such an entry, and its meaning must not change. */
    @Test
    void areNotBoundedByTheOldRules() {
        assertEquals(found(KEYS), apply(CommandCodec.encode(count(key(KEYS)))));
    }

    private static Command.Txn count(Bytes end) {
        var range = new Keys.Range(1, key(0), end);
        var count = new Query(range, Long.MAX_VALUE, Query.Content.COUNT);
        return new Command.Txn(List.of(), List.of(count), List.of());
    }

    private static Outcome found(int count) {
        var read = new Outcome.Read(KEYS, List.of(), count, false);
        return new Outcome.Txn(KEYS, Outcome.Branch.SUCCESS, List.of(read));
    }

    private Outcome byNewerRules(Command command) {
        return apply(CommandCodec.byRulesOf(2, CommandCodec.encode(command)));
    }

    private Outcome apply(Bytes command) {
        long index = machine.applied().index() + 1;
        return machine.apply(List.of(Entry.command(1, index, command))).orElseThrow().getFirst();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k%03d".formatted(number));
    }
}
