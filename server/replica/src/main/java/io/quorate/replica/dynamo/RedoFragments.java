package io.quorate.replica.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowWriter;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a large {@link RedoRecord} into several journal entries, and joins them again. A row can
 * be 7 MiB, but a journal with small segments limits entries to 2 MiB. If a crash loses the end of
 * a split record, its surviving fragments are ignored.
 */
public final class RedoFragments {

    /** The first byte marks a fragment as first, middle or last. Whole records use other bytes. */
    private static final int FIRST = 0x7D;

    private static final int MIDDLE = 0x7E;
    private static final int LAST = 0x7F;

    private final List<Bytes> open = new ArrayList<>();

    /** Splits a redo record that exceeds {@code bytesMax}. Each result has an exact-size array. */
    static List<Bytes> split(Bytes redo, int bytesMax) {
        if (redo.size() <= bytesMax) return List.of(Bytes.wrap(redo.toArray()));
        List<Bytes> fragments = new ArrayList<>();
        for (int from = 0; from < redo.size(); from += bytesMax) {
            int to = Math.min(from + bytesMax, redo.size());
            int kind = from == 0 ? FIRST : to == redo.size() ? LAST : MIDDLE;
            var fragment = new RowWriter(1 + to - from).unsignedByte(kind);
            fragments.add(fragment.raw(redo.slice(from, to)).done());
        }
        return fragments;
    }

    /** Whether a payload is a whole redo record, or the last fragment of one. */
    public static boolean completes(Bytes payload) {
        return payload.at(0) != FIRST && payload.at(0) != MIDDLE;
    }

    /** Buffers a fragment that is not the last of its redo record. */
    public void add(Bytes fragment) {
        if (fragment.at(0) == FIRST) open.clear();
        open.add(content(fragment));
    }

    /** Joins the buffered fragments with this last one. An unsplit record is returned unchanged. */
    public Bytes completedBy(Bytes payload) {
        if (payload.at(0) != LAST) return payload;
        var redo = new RowWriter(open.stream().mapToInt(Bytes::size).sum() + payload.size());
        open.forEach(redo::raw);
        return redo.raw(content(payload)).done();
    }

    void clear() {
        open.clear();
    }

    private static Bytes content(Bytes fragment) {
        return fragment.slice(1, fragment.size());
    }
}
