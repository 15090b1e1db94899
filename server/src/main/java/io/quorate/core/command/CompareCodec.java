package io.quorate.core.command;

import io.quorate.core.command.Compare.Field;
import io.quorate.core.command.Compare.Relation;
import io.quorate.core.command.Compare.Test;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;

/**
 * Encodes a transaction's compare: one byte each for target, relation and key form (single key or
 * range), then the keys and the operand.
 */
final class CompareCodec {

    private static final int VALUE = 0;
    private static final int ONE = 0;
    private static final int RANGE = 1;

    /** The log stores positions in these lists, so their order must never change. */
    private static final List<Field> FIELDS =
            List.of(Field.VERSION, Field.CREATE_REVISION, Field.MOD_REVISION, Field.LEASE);

    private static final List<Relation> RELATIONS =
            List.of(Relation.EQUAL, Relation.NOT_EQUAL, Relation.LESS, Relation.GREATER);

    private CompareCodec() {}

    static void write(RowWriter to, Compare compare) {
        switch (compare.test()) {
            case Test.Value value -> {
                to.unsignedByte(VALUE);
                writeRelation(to, value.relation());
                writeKeys(to, compare.keys());
                to.sized(value.operand());
            }
            case Test.Number number -> {
                to.unsignedByte(1 + FIELDS.indexOf(number.field()));
                writeRelation(to, number.relation());
                writeKeys(to, compare.keys());
                to.varint(number.operand());
            }
        }
    }

    private static void writeRelation(RowWriter to, Relation relation) {
        to.unsignedByte(RELATIONS.indexOf(relation));
    }

    private static void writeKeys(RowWriter to, Keys keys) {
        to.unsignedByte(keys instanceof Keys.One ? ONE : RANGE);
        KeysCodec.write(to, keys);
    }

    static Compare read(RowReader from) {
        int target = from.unsignedByte();
        if (target > FIELDS.size()) throw from.malformed("compares the unknown target " + target);
        int relation = from.unsignedByte();
        if (relation >= RELATIONS.size()) {
            throw from.malformed("compares by the unknown relation " + relation);
        }
        Keys keys = readKeys(from);
        Relation by = RELATIONS.get(relation);
        return new Compare(
                keys,
                target == VALUE
                        ? new Test.Value(by, from.sized())
                        : new Test.Number(FIELDS.get(target - 1), by, from.varint()));
    }

    private static Keys readKeys(RowReader from) {
        int form = from.unsignedByte();
        return switch (form) {
            case ONE -> KeysCodec.readOne(from);
            case RANGE -> KeysCodec.readRange(from);
            default -> throw from.malformed("compares keys of the unknown form " + form);
        };
    }
}
