package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a participant knows of the transactions of a coordinator that has lost its data.
 *
 * @param losses how often the coordinator has lost it. The transactions of lower {@linkplain
 *     TxnId#generation generations} are orphans, and their participants end them
 * @param committed the numbers of the orphans that some participant has applied
 */
public record Termination(int losses, SortedSet<Long> committed) {

    /** The value for a coordinator that was never lost. */
    public static final Termination NONE = new Termination(0, Collections.emptySortedSet());

    public boolean isOrphan(TxnId id) {
        return id.generation() < losses;
    }

    public boolean isCommitted(TxnId id) {
        return committed.contains(id.number());
    }

    public Termination merge(Termination other) {
        var all = new TreeSet<>(committed);
        all.addAll(other.committed);
        return new Termination(Math.max(losses, other.losses), all);
    }

    public void write(RowWriter to) {
        to.varint(losses).list(committed, to::varint);
    }

    public static Termination read(RowReader from) {
        return new Termination(from.intVarint(), new TreeSet<>(from.list(from::varint)));
    }
}
