package io.quorate.core.command;

import io.quorate.core.InvariantViolation;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The encoding of an operation, alone in an entry or within a transaction: {@code kind, flags}, a
 * byte each, and then the fields of the kind.
 */
final class OperationCodec {

    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int DELETE_RANGE = 3;
    private static final int TXN = 4;
    private static final int READ = 5;
    private static final int READ_RANGE = 6;

    private static final int NO_FLAGS = 0;

    /** A flag of puts and deletes: the response contains the previous version. */
    private static final int PREVIOUS = 1;

    /** A flag of puts: the fields start with a lease id. */
    private static final int LEASE = 2;

    /** A flag of top-level puts, deletes and transactions: a fencing token is the first field. */
    private static final int FENCE = 4;

    /**
     * On a put, this flag means that the fields start with a time to live. On a transaction, it
     * means that one of its puts has a time to live, so a reader need not decode it to find out.
     */
    private static final int TTL = 8;

    /** On a read, this flag means that the encoded fields start with a sort order and a filter. */
    private static final int SELECTED = 4;

    /** What a read can return. The low bits of a read's flags are an index into this list. */
    private static final List<Query.Content> CONTENTS =
            List.of(Query.Content.VALUES, Query.Content.KEYS, Query.Content.COUNT);

    /** The most nesting of transactions that decoding accepts: twice what a client may send. */
    private static final int DEPTH_MAX = 64;

    private OperationCodec() {}

    static void write(RowWriter to, Operation operation) {
        to.unsignedByte(kind(operation)).unsignedByte(flags(operation));
        writeBody(to, operation);
    }

    static void write(RowWriter to, Command.Fenced fenced) {
        Command.Change change = fenced.change();
        to.unsignedByte(kind(change)).unsignedByte(flags(change) | FENCE);
        fenced.fence().write(to);
        writeBody(to, change);
    }

    private static int kind(Operation operation) {
        return switch (operation) {
            case Command.Put _ -> PUT;
            case Command.Delete delete -> delete.keys() instanceof Keys.One ? DELETE : DELETE_RANGE;
            case Command.Txn _ -> TXN;
            case Query query -> query.keys() instanceof Keys.One ? READ : READ_RANGE;
        };
    }

    private static int flags(Operation operation) {
        return switch (operation) {
            case Command.Put put ->
                    flags(put.previous())
                            | (put.lease() == 0 ? NO_FLAGS : LEASE)
                            | (put.ttlNanos() == 0 ? NO_FLAGS : TTL);
            case Command.Delete delete -> flags(delete.previous());
            case Command.Txn txn -> hasTtl(txn) ? TTL : NO_FLAGS;
            case Query query ->
                    CONTENTS.indexOf(query.content()) | (isSelected(query) ? SELECTED : NO_FLAGS);
        };
    }

    private static boolean isSelected(Query query) {
        return query.order().isSorted() || !query.filter().equals(Selection.Filter.ALL);
    }

    private static boolean hasTtl(Command.Txn txn) {
        return ttlPuts(txn) > 0;
    }

    /** The most puts with a TTL that the operation can run, whichever branches it takes. */
    static int ttlPuts(Operation operation) {
        return switch (operation) {
            case Command.Put put -> put.ttlNanos() == 0 ? 0 : 1;
            case Command.Txn txn -> Math.max(ttlPuts(txn.success()), ttlPuts(txn.failure()));
            case Command.Delete _, Query _ -> 0;
        };
    }

    private static int ttlPuts(List<Operation> operations) {
        int puts = 0;
        for (Operation operation : operations) puts += ttlPuts(operation);
        return puts;
    }

    /** Whether a command of this kind can contain a key range: a range delete or a transaction. */
    static boolean hasRanges(int kind) {
        return kind == DELETE_RANGE || kind == TXN;
    }

    /** Whether these flags mark a change with a TTL, which depends on the replicated clock. */
    static boolean hasTtl(int flags) {
        return (flags & TTL) != 0;
    }

    private static void writeBody(RowWriter to, Operation operation) {
        switch (operation) {
            case Command.Put put -> {
                if (put.lease() != 0) to.varint(put.lease());
                if (put.ttlNanos() != 0) to.varint(put.ttlNanos());
                to.varint(put.keyspace()).sized(put.key()).sized(put.value());
            }
            case Command.Delete delete -> delete.keys().write(to);
            case Command.Txn txn -> {
                to.list(txn.compares(), compare -> compare.write(to));
                to.list(txn.success(), nested -> write(to, nested));
                to.list(txn.failure(), nested -> write(to, nested));
            }
            case Query query -> {
                if (isSelected(query)) query.filter().write(query.order().write(to));
                to.varint(query.limit());
                query.keys().write(to);
            }
        }
    }

    private static int flags(Previous previous) {
        return previous == Previous.WANTED ? PREVIOUS : NO_FLAGS;
    }

    /** Reads the rest of a write command, whose kind byte has already been read. */
    static Command.Write readWrite(RowReader from, int kind) {
        int flags = from.unsignedByte() & ~CommandCodec.BY_RULES_OF_VERSION_2;
        if ((flags & FENCE) == 0) return change(from, kind, flags);
        Fence fence = Fence.read(from);
        return new Command.Fenced(fence, change(from, kind, flags & ~FENCE));
    }

    private static Command.Change change(RowReader from, int kind, int flags) {
        return switch (read(from, kind, flags, 0)) {
            case Command.Change change -> change;
            case Query _ -> throw from.malformed("is a read");
        };
    }

    private static Operation read(RowReader from, int kind, int flags, int depth) {
        if (depth > DEPTH_MAX) throw from.malformed("is nested too deep");
        return switch (kind) {
            case PUT -> put(from, flags);
            case DELETE -> new Command.Delete(Keys.One.read(from), previous(from, flags));
            case DELETE_RANGE -> new Command.Delete(Keys.Range.read(from), previous(from, flags));
            case TXN -> {
                if ((flags & ~TTL) != NO_FLAGS) throw unknownFlags(from, flags);
                Command.Txn txn = txn(from, depth);
                if (hasTtl(txn) != hasTtl(flags)) throw unknownFlags(from, flags);
                yield txn;
            }
            case READ -> query(from, flags, Keys.One::read);
            case READ_RANGE -> query(from, flags, Keys.Range::read);
            default -> throw from.malformed("has the unknown kind " + kind);
        };
    }

    private static Command.Put put(RowReader from, int flags) {
        Previous previous = previous(from, flags & ~(LEASE | TTL));
        long lease = (flags & LEASE) == 0 ? 0 : from.varint();
        if ((flags & LEASE) != 0 && lease == 0) throw from.malformed("names the lease 0");
        long ttl = hasTtl(flags) ? from.varint() : 0;
        if (hasTtl(flags) && ttl == 0) throw from.malformed("lives no time");
        return new Command.Put(from.intVarint(), from.sized(), from.sized(), lease, ttl, previous);
    }

    private static Query query(RowReader from, int flags, Function<RowReader, Keys> keys) {
        int content = flags & ~SELECTED;
        if (content >= CONTENTS.size()) throw unknownFlags(from, content);
        boolean isSelected = (flags & SELECTED) != 0;
        var order = isSelected ? Selection.Order.read(from) : Selection.Order.NATURAL;
        var filter = isSelected ? Selection.Filter.read(from) : Selection.Filter.ALL;
        long limit = from.varint();
        return new Query(keys.apply(from), limit, CONTENTS.get(content), filter, order);
    }

    private static Command.Txn txn(RowReader from, int depth) {
        Supplier<Operation> nested =
                () -> read(from, from.unsignedByte(), from.unsignedByte(), depth + 1);
        List<Compare> compares = from.list(() -> Compare.read(from));
        return new Command.Txn(compares, from.list(nested), from.list(nested));
    }

    private static Previous previous(RowReader from, int flags) {
        return switch (flags) {
            case NO_FLAGS -> Previous.LEFT_OUT;
            case PREVIOUS -> Previous.WANTED;
            default -> throw unknownFlags(from, flags);
        };
    }

    private static InvariantViolation unknownFlags(RowReader from, int flags) {
        return from.malformed("has the unknown flags " + flags);
    }
}
