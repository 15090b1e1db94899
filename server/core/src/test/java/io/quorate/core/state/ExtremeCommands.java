package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Selection;
import io.quorate.core.state.table.LeaseTable;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Draws commands of every kind, with numbers at the ends of their ranges. Some are invalid. */
final class ExtremeCommands {

    private static final long[] NUMBERS = {
        0,
        1,
        2,
        Limits.UNANSWERED_MAX,
        Integer.MAX_VALUE,
        1L << 32,
        Limits.TTL_NANOS_MIN,
        Limits.TTL_NANOS_MAX,
        Limits.LEASE_TTL_NANOS_MAX,
        LeaseTable.TTL_LEASE_ID_MIN - 1,
        LeaseTable.TTL_LEASE_ID_MIN,
        Long.MAX_VALUE - 1,
        Long.MAX_VALUE
    };

    private static final int[] KEYSPACES = {1, 2, 0xFE, 0xFF, Integer.MAX_VALUE};

    private final SplittableRandom random;
    private final List<Long> given = new ArrayList<>();

    ExtremeCommands(SplittableRandom random) {
        this.random = random;
    }

    /** Remembers the ids of clients and leases, for later commands. */
    void answered(Outcome outcome) {
        if (outcome instanceof Outcome.Registered(long client)) given.add(client);
        if (outcome instanceof Outcome.Leased leased) given.add(leased.lease());
    }

    Command any() {
        return switch (random.nextInt(14)) {
            case 0 -> new Command.RegisterClient(number(), pick(Command.Order.values()));
            case 1 -> new Command.KeepAliveClient(id());
            case 2 -> new Command.UnregisterClient(id());
            case 3 -> new Command.GrantLease(id(), number());
            case 4 -> new Command.KeepAliveLease(id());
            case 5 -> new Command.LeaseTimeToLive(id());
            case 6 -> new Command.RevokeLease(id());
            case 7 -> new Command.Compact(number());
            case 8 ->
                    new Command.CreateKeyspace(
                            "k" + random.nextInt(4), Keyspace.Replication.CONSENSUS, limits());
            case 9 -> new Command.DeleteKeyspace(keyspace());
            case 10 -> fenced();
            default -> once();
        };
    }

    private KeyspaceLimits limits() {
        return new KeyspaceLimits(number(), number(), number());
    }

    private Command once() {
        long sequence = number();
        long lowest = random.nextBoolean() ? sequence : number();
        return new Command.Once(id(), sequence, lowest, CommandCodec.encode(change(2)));
    }

    private Command fenced() {
        return new Command.Fenced(new Fence(keyspace(), key(), number()), change(2));
    }

    private Command.Change change(int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 4)) {
            case 0 -> new Command.Put(keyspace(), key(), key(), id(), 0, pick(Previous.values()));
            case 1 -> new Command.Put(keyspace(), key(), key(), 0, number(), Previous.LEFT_OUT);
            case 2 -> new Command.Delete(keys(), pick(Previous.values()));
            default -> new Command.Txn(compares(), operations(depth), operations(depth));
        };
    }

    private List<Compare> compares() {
        return IntStream.range(0, random.nextInt(3))
                .mapToObj(_ ->
                        new Compare(
                                keys(),
                                new Compare.Test.Number(
                                        pick(Compare.Field.values()),
                                        pick(Compare.Relation.values()),
                                        number())))
                .toList();
    }

    private List<Operation> operations(int depth) {
        List<Operation> operations = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            operations.add(random.nextBoolean() ? change(depth - 1) : query());
        }
        return operations;
    }

    private Query query() {
        return new Query(
                keys(),
                number(),
                pick(Query.Content.values()),
                new Selection.Filter(number(), number(), number(), number()),
                new Selection.Order(
                        pick(Selection.SortBy.values()), pick(Selection.Direction.values())));
    }

    private Keys keys() {
        return random.nextBoolean()
                ? new Keys.One(keyspace(), key())
                : new Keys.Range(keyspace(), key(), random.nextBoolean() ? Bytes.EMPTY : key());
    }

    private Bytes key() {
        return Bytes.utf8("k" + random.nextInt(6));
    }

    private int keyspace() {
        return random.nextInt(3) > 0 ? 1 : KEYSPACES[random.nextInt(KEYSPACES.length)];
    }

    /** Of a client or lease that there is or was, or any. */
    private long id() {
        return given.isEmpty() || random.nextInt(4) == 0
                ? number()
                : given.get(random.nextInt(given.size()));
    }

    long number() {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    <T> T pick(T[] values) {
        return values[random.nextInt(values.length)];
    }
}
