package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

/**
 * How far the load of a group's keyspace has come.
 *
 * @param base the revision of the source at which the keys are copied
 * @param last the last applied event; before the first, the base revision; after the finish, the
 *     last revision of the source
 */
public record LoadProgress(String source, long base, ChangeId last, boolean isFinished) {

    /** A load that has just begun. */
    public static LoadProgress atStart(String source, long base) {
        return new LoadProgress(source, base, ChangeId.first(base), false);
    }

    public LoadProgress after(ChangeId event) {
        return new LoadProgress(source, base, event, false);
    }

    Bytes encode() {
        var to = new RowWriter(source.length() + 4 * Varints.BYTES_MAX).text(source).varint(base);
        return to.varint(last.revision()).varint(last.ordinal()).flag(isFinished).done();
    }

    static LoadProgress decode(Bytes row) {
        return RowReader.decode(
                row,
                "the load's row",
                from ->
                        new LoadProgress(
                                from.text(),
                                from.varint(),
                                new ChangeId(from.varint(), from.intVarint()),
                                from.flag()));
    }
}
