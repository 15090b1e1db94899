package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Tells a participant which of one coordinator's transactions it must still remember: the open
 * ones. All other transactions up to {@code through} are closed: finished by every group, or
 * aborted. A closed transaction never reopens.
 *
 * @param through the last transaction number that the coordinator had assigned
 * @param open the numbers up to {@code through} that were not closed
 */
public record OpenTxns(long through, SortedSet<Long> open) {

    /** The initial value: no transaction is known to be closed. */
    public static final OpenTxns UNKNOWN = new OpenTxns(0, Collections.emptySortedSet());

    /** Marks all transactions as closed, for example when their coordinating group is gone. */
    public static final OpenTxns NONE = new OpenTxns(Long.MAX_VALUE, Collections.emptySortedSet());

    /** Marks all transactions of one {@linkplain TxnId#generation generation} as closed. */
    public static OpenTxns noneOf(int generation) {
        return new OpenTxns(TxnId.firstNumberOf(generation + 1) - 1, Collections.emptySortedSet());
    }

    public boolean isClosed(long number) {
        return number <= through && !open.contains(number);
    }

    /** Merges two sets; their order does not matter. A transaction closed in either is closed. */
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
        return new OpenTxns(through, new TreeSet<>(from.list(() -> through - from.varint())));
    }
}
