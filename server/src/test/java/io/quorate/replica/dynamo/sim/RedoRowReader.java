package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.dynamo.RedoRecord;
import io.quorate.replica.dynamo.RingStoreLayout;

import java.util.function.BiConsumer;

/** Reads the rows that a redo sets, in their order. */
record RedoRowReader(BiConsumer<Bytes, Row> each) implements StoreBatch {

    static void of(Bytes redo, BiConsumer<Bytes, Row> each) {
        RedoRecord.replay(0, redo, new RedoRowReader(each));
    }

    @Override
    public void put(ColumnFamily family, Bytes place, Bytes value, Bytes checksum, Bytes nothing) {
        if (family != ColumnFamily.LATEST) return;
        each.accept(RingStoreLayout.userKey(place), RowCodec.row(new RowReader(value, "a row")));
    }

    @Override
    public void delete(ColumnFamily family, Bytes place) {
        if (family == ColumnFamily.LATEST) each.accept(RingStoreLayout.userKey(place), Row.NONE);
    }

    @Override
    public void deleteRange(ColumnFamily family, Bytes from, Bytes to) {}

    @Override
    public void clear() {}
}
