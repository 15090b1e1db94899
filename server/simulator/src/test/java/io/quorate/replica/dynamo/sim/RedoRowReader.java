package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.StoreBatch;
import io.quorate.replica.dynamo.RedoRecord;
import io.quorate.replica.dynamo.RingStoreLayout;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads the rows that a redo sets and the dots that it lists as changes, in their order. */
record RedoRowReader(BiConsumer<Bytes, Row> each, Consumer<Dot> listed) implements StoreBatch {

    static void of(Bytes redo, BiConsumer<Bytes, Row> each) {
        of(redo, each, _ -> {});
    }

    static void of(Bytes redo, BiConsumer<Bytes, Row> each, Consumer<Dot> listed) {
        RedoRecord.replay(0, redo, new RedoRowReader(each, listed));
    }

    @Override
    public void put(ColumnFamily family, Bytes place, Bytes value, Bytes checksum, Bytes nothing) {
        if (family == ColumnFamily.CHANGES) listed.accept(new Dot(BigEndian.getLong(place, 0)));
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
