package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;

/**
 * A condition of a transaction. Every existing key in {@code keys} must meet it. If none exists, it
 * is tested on an absent key, which has no value and whose numeric fields are all 0. So a version
 * of 0 means absence, as in etcd v3.
 */
public record Compare(Keys keys, Test test) {

    /** The byte that encodes a comparison of the value. Numeric fields use 1 and up. */
    private static final int VALUE = 0;

    private static final int ONE = 0;
    private static final int RANGE = 1;

    /** Log entries store fields and relations by ordinal, so never reorder their constants. */
    private static final List<Field> FIELDS = List.of(Field.values());

    /** How the found value must compare to the operand. */
    public enum Relation {
        EQUAL,
        NOT_EQUAL,
        LESS,
        GREATER;

        boolean holds(int comparison) {
            return switch (this) {
                case EQUAL -> comparison == 0;
                case NOT_EQUAL -> comparison != 0;
                case LESS -> comparison < 0;
                case GREATER -> comparison > 0;
            };
        }
    }

    /** A numeric field of a key's version. */
    public enum Field {
        /** How often the key was written since its creation. */
        VERSION,
        /** The revision at which the key was created. */
        CREATE_REVISION,
        /** The revision at which the key was last written. */
        MOD_REVISION,
        /** The id of the lease that the key is attached to. */
        LEASE;

        long of(Version version) {
            return switch (this) {
                case VERSION -> version.version();
                case CREATE_REVISION -> version.createRevision();
                case MOD_REVISION -> version.modRevision();
                case LEASE -> version.lease();
            };
        }
    }

    /** A comparison of a key's value, or of one of its numeric fields, with an operand. */
    public sealed interface Test {

        /** Compares a numeric field of the version. */
        record Number(Field field, Relation relation, long operand) implements Test {}

        /** Compares the version's value, in unsigned byte order. */
        record Value(Relation relation, Bytes operand) implements Test {}
    }

    /** Whether the test holds for a key's version. {@code found} is empty if the key is absent. */
    public boolean holds(Optional<Version> found) {
        return switch (test) {
            case Test.Number(Field field, Relation relation, long operand) ->
                    relation.holds(Long.compare(found.map(field::of).orElse(0L), operand));
            case Test.Value(Relation relation, Bytes operand) ->
                    found.isPresent() && relation.holds(found.get().value().compareTo(operand));
        };
    }

    /** Writes three bytes (target, relation, single key or range), the keys, and the operand. */
    void write(RowWriter to) {
        switch (test) {
            case Test.Value(Relation relation, Bytes operand) ->
                    writeHead(to, VALUE, relation).sized(operand);
            case Test.Number(Field field, Relation relation, long operand) ->
                    writeHead(to, 1 + FIELDS.indexOf(field), relation).varint(operand);
        }
    }

    private RowWriter writeHead(RowWriter to, int target, Relation relation) {
        to.unsignedByte(target).choice(relation);
        return keys.write(to.unsignedByte(keys instanceof Keys.One ? ONE : RANGE));
    }

    static Compare read(RowReader from) {
        int target = from.unsignedByte();
        if (target > FIELDS.size()) throw from.malformed("compares the unknown target " + target);
        Relation by = from.choice(Relation.values(), "relation");
        int form = from.unsignedByte();
        if (form > RANGE) throw from.malformed("compares keys of the unknown form " + form);
        Keys keys = form == ONE ? Keys.One.read(from) : Keys.Range.read(from);
        if (target == VALUE) return new Compare(keys, new Test.Value(by, from.sized()));
        return new Compare(keys, new Test.Number(FIELDS.get(target - 1), by, from.varint()));
    }
}
