package io.quorate.core.dynamo;

import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Last writer wins, by a hybrid logical clock (Kulkarni and others, 2014). A merge keeps concurrent
 * values, and a read picks the winner. If merges picked the winner, two replicas could each drop
 * the other's value when timestamps contradict causal order.
 *
 * <p>Deletes are the one exception: a merge drops all values that are older than a delete.
 * Otherwise those values would reappear when the delete's tombstone is removed.
 */
final class LastWriterWins {

    /** Timestamps further ahead of the wall clock than this do not advance the hybrid clock. */
    private static final long AHEAD_MICROS_MAX = 60_000_000;

    private static final Comparator<Sibling> ORDER =
            Comparator.comparingLong(Sibling::stamp).thenComparing(Sibling::dot);

    private long lastMicros;

    static boolean appliesTo(Ring ring) {
        return ring.settings().conflict() == RingSettings.Conflict.LAST_WRITER_WINS;
    }

    /** A copy of the row without the values that are older, by timestamp, than its last delete. */
    static Row withoutDeleted(Ring ring, Row row) {
        if (!appliesTo(ring) || row.siblings().size() < 2) return row;
        return row.siblings().stream()
                .filter(Sibling::isDelete)
                .max(ORDER)
                .map(delete -> row.filter(it -> it.isDelete() || ORDER.compare(it, delete) > 0))
                .orElse(row);
    }

    /** The row with only the siblings that are not newer than {@code last}. */
    static Row upTo(Sibling last, Row row) {
        return row.filter(it -> ORDER.compare(it, last) <= 0);
    }

    static Sibling last(List<Sibling> siblings) {
        return Collections.max(siblings, ORDER);
    }

    /** A row's values; under last-writer-wins, only the winner. Does not check for expiry. */
    static List<Sibling> visibleValues(Ring ring, Row row) {
        List<Sibling> values = row.values();
        return appliesTo(ring) && values.size() > 1 ? List.of(last(values)) : values;
    }

    /** A new write's timestamp: above the row's timestamps, ignoring any far in the future. */
    long stamp(long wallMillis, Row over) {
        long wall = wallMillis * 1_000;
        long stamp = after(lastMicros, wall);
        for (Sibling sibling : over.siblings())
            stamp = Math.max(stamp, after(sibling.stamp(), wall));
        lastMicros = stamp;
        return stamp;
    }

    private static long after(long stamp, long wall) {
        return stamp - wall > AHEAD_MICROS_MAX ? wall : Math.max(wall, stamp + 1);
    }
}
