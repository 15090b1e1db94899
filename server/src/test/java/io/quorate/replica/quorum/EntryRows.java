package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.store.Family;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.StoreBatch;

import java.util.function.BiConsumer;

/** Reads the rows that a redo sets, in their order. */
record EntryRows(BiConsumer<Bytes, Row> each) implements StoreBatch {

    static void of(Bytes redo, BiConsumer<Bytes, Row> each) {
        Redo.play(0, redo, new EntryRows(each));
    }

    @Override
    public void put(Family family, Bytes place, Bytes value, Bytes checksum, Bytes nothing) {
        if (family != Family.LATEST) return;
        each.accept(Layout.keyAt(place), RowCodec.row(new RowReader(value, "a row")));
    }

    @Override
    public void delete(Family family, Bytes place) {
        if (family == Family.LATEST) each.accept(Layout.keyAt(place), Row.NONE);
    }

    @Override
    public void deleteRange(Family family, Bytes from, Bytes to) {}

    @Override
    public void clear() {}
}
