package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.KeyspaceLimits;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Selection;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Fills a keyspace with more than one entry may touch, and draws small commands that touch much.
 */
final class CostlyCommands {

    /** Each shape meets another limit first. */
    enum Shape {
        MANY_KEYS(24_000, 8, 0),
        LONG_KEYS(1_500, Limits.KEY_BYTES_MAX - 1, 0),
        LARGE_VALUES(24, 8, Limits.VALUE_BYTES_MAX),
        MIDDLING(12_000, 300, 150);

        private final int keys;
        final int keyBytes;
        private final int valueBytes;

        Shape(int keys, int keyBytes, int valueBytes) {
            this.keys = keys;
            this.keyBytes = keyBytes;
            this.valueBytes = valueBytes;
        }
    }

    /** How all keys go at once. */
    enum End {
        LEASE_REVOKED,
        LEASE_EXPIRED,
        KEYS_EXPIRED,
        KEYSPACE_DELETED
    }

    static final int KEYSPACE = Keyspaces.DEFAULT + 1;

    private static final long LEASE = 77;

    private final SplittableRandom random;
    private final ExtremeCommands extremes;
    private final Shape shape;
    private final End end;

    CostlyCommands(SplittableRandom random, Shape shape, End end) {
        this.random = random;
        this.extremes = new ExtremeCommands(random);
        this.shape = shape;
        this.end = end;
    }

    /** Makes the keyspace and the lease. */
    List<Command> setUp() {
        return List.of(
                new Command.CreateKeyspace(
                        "costly", Keyspace.Replication.CONSENSUS, KeyspaceLimits.NONE),
                new Command.GrantLease(LEASE, Limits.TTL_NANOS_MIN));
    }

    /** Puts the keys that are missing. */
    List<Command> fill(Predicate<Bytes> isMissing) {
        int together =
                Math.clamp(
                        Limits.VALUE_BYTES_MAX / (shape.keyBytes + shape.valueBytes + 64),
                        1,
                        Limits.TXN_LIST_MAX);
        Bytes value = Bytes.wrap(new byte[shape.valueBytes]);
        long lease = end == End.KEYS_EXPIRED || end == End.KEYSPACE_DELETED ? 0 : LEASE;
        long ttl = end == End.KEYS_EXPIRED ? Limits.TTL_NANOS_MIN : 0;
        return IntStream.range(0, shape.keys)
                .mapToObj(number -> key(number, shape.keyBytes))
                .filter(isMissing)
                .<Operation>map(
                        key -> new Command.Put(KEYSPACE, key, value, lease, ttl, Previous.LEFT_OUT))
                .gather(Gatherers.windowFixed(together))
                .<Command>map(CostlyCommands::txn)
                .toList();
    }

    Command end() {
        return switch (end) {
            case LEASE_REVOKED -> new Command.RevokeLease(LEASE);
            case LEASE_EXPIRED, KEYS_EXPIRED -> new Command.ExpireLeases(Limits.TTL_NANOS_MAX);
            case KEYSPACE_DELETED -> new Command.DeleteKeyspace(KEYSPACE);
        };
    }

    /** Commands on one range, for one batch. */
    List<Command> any() {
        int count = Math.max(1, shape.keys >> random.nextInt(6));
        int first = random.nextInt(shape.keys - count + 1);
        var range = new Keys.Range(KEYSPACE, key(first, 0), key(first + count, 0));
        var delete = new Command.Delete(range, extremes.pick(Previous.values()));
        var putInFront =
                new Command.Put(
                        KEYSPACE,
                        range.start(),
                        Bytes.EMPTY,
                        0,
                        Limits.TTL_NANOS_MIN,
                        Previous.LEFT_OUT);
        Command.Txn scans = often(scan(range));
        return switch (random.nextInt(7)) {
            case 0 -> List.of(delete);
            case 1 -> List.of(txn(List.of(delete, scans)));
            case 2 -> List.of(delete, scans);
            case 3 -> List.of(txn(List.of(putInFront, scans)));
            case 4 -> List.of(manyConditions(range));
            default -> List.of(scans, scans, scans);
        };
    }

    private Operation scan(Keys range) {
        var order =
                new Selection.Order(
                        extremes.pick(Selection.SortBy.values()),
                        extremes.pick(Selection.Direction.values()));
        var test =
                new Compare.Test.Number(
                        extremes.pick(Compare.Field.values()),
                        extremes.pick(Compare.Relation.values()),
                        extremes.number());
        long limit = Math.max(1, extremes.number());
        return switch (random.nextInt(3)) {
            case 0 -> new Query(range, limit, Query.Content.COUNT);
            case 1 ->
                    new Query(
                            range,
                            limit,
                            extremes.pick(Query.Content.values()),
                            Selection.Filter.ALL,
                            order);
            default -> new Command.Txn(List.of(new Compare(range, test)), List.of(), List.of());
        };
    }

    /** They all hold, also of no key. */
    private static Command.Txn manyConditions(Keys range) {
        var always =
                new Compare.Test.Number(
                        Compare.Field.VERSION, Compare.Relation.LESS, Long.MAX_VALUE);
        return new Command.Txn(
                Collections.nCopies(Limits.TXN_LIST_MAX, new Compare(range, always)),
                List.of(),
                List.of());
    }

    /** Repeats an operation 250 times, which a transaction allows even with a condition in each. */
    static Command.Txn often(Operation operation) {
        return txn(Collections.nCopies(2, txn(Collections.nCopies(125, operation))));
    }

    private static Command.Txn txn(List<Operation> operations) {
        return new Command.Txn(List.of(), operations, List.of());
    }

    private static Bytes key(int number, int bytes) {
        String name = Integer.toString(100_000 + number);
        return Bytes.utf8(name + "k".repeat(Math.max(0, bytes - name.length())));
    }
}
