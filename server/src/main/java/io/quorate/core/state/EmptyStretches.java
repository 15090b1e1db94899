package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.store.Family;
import io.quorate.core.store.StoreCursor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Remembers ranges of a column family that hold only tombstones and were expensive to scan. A database has to skip every removed row that it still keeps for an open view. With this cache a replica skips them only once. The content of the state does not depend on it, so each replica may remember other
 * ranges.
 */
final class EmptyStretches {

    /** A range with fewer removed rows is not worth remembering. */
    static final int REMOVED_MIN = StoreCursor.PASSES_PER_SEEK;

    /** How many ranges are remembered: those with the most removed rows. */
    private static final int STRETCHES_MAX = 256;

    /**
     * @param end the exclusive end of the range
     * @param removed about how many removed rows a scan need not skip
     */
    private record Stretch(Bytes end, long removed) {}

    /** A range of rows, without its end. */
    record Span(Bytes from, Bytes to) {}

    private final Family family;
    private final NavigableMap<Bytes, Stretch> stretches = new TreeMap<>();

    EmptyStretches(Family family) {
        this.family = family;
    }

    Family family() {
        return family;
    }

    void clear() {
        stretches.clear();
    }

    /**
     * Records that a range of the store has no rows. It joins other ranges that it touches.
     */
    void found(Bytes from, Bytes to, long removed) {
        if (removed < REMOVED_MIN || from.compareTo(to) >= 0) return;
        Bytes begin = from;
        Bytes end = to;
        long all = removed;
        for (var other = stretches.floorEntry(to);
                other != null && other.getValue().end().compareTo(from) >= 0;
                other = stretches.floorEntry(to)) {
            stretches.remove(other.getKey());
            if (other.getKey().compareTo(begin) < 0) begin = other.getKey();
            if (other.getValue().end().compareTo(end) > 0) end = other.getValue().end();
            all += other.getValue().removed();
        }
        stretches.put(begin, new Stretch(end, all));
        if (stretches.size() > STRETCHES_MAX) forgetLeast();
    }

    private void forgetLeast() {
        var least =
                Comparator.comparingLong((Map.Entry<Bytes, Stretch> of) -> of.getValue().removed());
        stretches.entrySet().stream().min(least).ifPresent(of -> stretches.remove(of.getKey()));
    }

    /** Records that the store has a row again. */
    void filled(Bytes row) {
        var around = stretches.floorEntry(row);
        if (around == null || around.getValue().end().compareTo(row) <= 0) return;
        stretches.remove(around.getKey());
        long half = around.getValue().removed() / 2;
        if (half < REMOVED_MIN) return;
        if (!around.getKey().equals(row)) stretches.put(around.getKey(), new Stretch(row, half));
        Bytes behind = behind(row);
        if (behind.compareTo(around.getValue().end()) < 0) {
            stretches.put(behind, new Stretch(around.getValue().end(), half));
        }
    }

    boolean isEmpty() {
        return stretches.isEmpty();
    }

    /** The parts between two keys that may have rows. */
    List<Span> around(Bytes from, Bytes to) {
        List<Span> spans = new ArrayList<>();
        Bytes next = from;
        var before = stretches.floorEntry(from);
        if (before != null && before.getValue().end().compareTo(from) > 0) {
            next = before.getValue().end();
        }
        for (var each : stretches.subMap(from, false, to, false).entrySet()) {
            if (next.compareTo(each.getKey()) < 0) spans.add(new Span(next, each.getKey()));
            next = each.getValue().end();
        }
        if (next.compareTo(to) < 0) spans.add(new Span(next, to));
        return spans;
    }

    /** The smallest row key that is greater than this one. */
    static Bytes behind(Bytes row) {
        byte[] to = new byte[row.size() + 1];
        System.arraycopy(row.array(), row.arrayOffset(), to, 0, row.size());
        return Bytes.wrap(to);
    }
}
