package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which of a coordinator's transactions a participant may still need to know. All others up to a
 * number are closed: every group has finished them, or they were aborted. A closed transaction
 * never opens again.
 *
 * @param through the last number that the coordinator had given
 * @param open the numbers up to there that were not closed
 */
public record OpenTxns(long through, SortedSet<Long> open) {

    /** Nothing is known to be closed. */
    public static final OpenTxns UNKNOWN = new OpenTxns(0, Collections.emptySortedSet());

    /** Those of a group that has ended. */
    public static final OpenTxns NONE = new OpenTxns(Long.MAX_VALUE, Collections.emptySortedSet());

    public boolean isClosed(long number) {
        return number <= through && !open.contains(number);
    }

    /** Closed is what either knows to be closed, so it does not matter which is newer. */
    public OpenTxns merge(OpenTxns other) {
        var left = new TreeSet<>(open);
        left.addAll(other.open);
        left.removeIf(number -> isClosed(number) || other.isClosed(number));
        return new OpenTxns(Math.max(through, other.through), left);
    }

    public void write(RowWriter to) {
        to.varint(through).list(open, number -> to.varint(through - number));
    }

    public static OpenTxns read(RowReader from) {
        long through = from.varint();
        return new OpenTxns(
                through,
                new TreeSet<>(from.list(Integer.MAX_VALUE, () -> through - from.varint())));
    }
}
