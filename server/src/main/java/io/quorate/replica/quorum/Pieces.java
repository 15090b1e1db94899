package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowWriter;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a large {@link Redo} into the payloads of several entries, and joins them again. A row can
 * have 7 MiB, and a journal with small segments takes no entry above 2 MiB. A crash may keep only
 * the first fragments, which then count for nothing.
 */
final class Pieces {

    /** The first byte of a fragment. No redo begins with one of these. */
    private static final int FIRST = 0x7D;

    private static final int MIDDLE = 0x7E;
    private static final int LAST = 0x7F;

    private final List<Bytes> open = new ArrayList<>();

    /** The redo itself if it is small enough. Each result has an array of just its size. */
    static List<Bytes> of(Bytes redo, int bytesMax) {
        if (redo.size() <= bytesMax) return List.of(Bytes.wrap(redo.toArray()));
        List<Bytes> pieces = new ArrayList<>();
        for (int from = 0; from < redo.size(); from += bytesMax) {
            int to = Math.min(from + bytesMax, redo.size());
            int kind = from == 0 ? FIRST : to == redo.size() ? LAST : MIDDLE;
            var piece = new RowWriter(1 + to - from).unsignedByte(kind);
            pieces.add(piece.raw(redo.slice(from, to)).done());
        }
        return pieces;
    }

    /** Whether a payload is a whole redo, or the last fragment of one. */
    static boolean completes(Bytes payload) {
        return payload.at(0) != FIRST && payload.at(0) != MIDDLE;
    }

    /** Takes a payload that does not complete a redo. */
    void add(Bytes piece) {
        if (piece.at(0) == FIRST) open.clear();
        open.add(content(piece));
    }

    /** The redo that a payload completes. */
    Bytes completedBy(Bytes payload) {
        if (payload.at(0) != LAST) return payload;
        var redo = new RowWriter(open.stream().mapToInt(Bytes::size).sum() + payload.size());
        open.forEach(redo::raw);
        return redo.raw(content(payload)).done();
    }

    void clear() {
        open.clear();
    }

    private static Bytes content(Bytes piece) {
        return piece.slice(1, piece.size());
    }
}
