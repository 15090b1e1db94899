package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;

/**
 * What a recovery or a promotion gives up of one keyspace.
 *
 * @param keyspace its name, with the number of a partition. "default" stands for all of group 1
 * @param lastRevision the last revision that stays; empty if it is unknown, or none stays
 * @param isTorn whether it keeps only parts of some transactions across groups
 * @param discardedChanges how many later revisions a reachable member had that was left out
 */
public record KeyspaceLoss(
        String keyspace,
        Extent extent,
        Optional<Long> lastRevision,
        boolean isTorn,
        long discardedChanges) {

    /** Which acknowledged writes may be gone. The order is part of the encoding. */
    public enum Extent {
        /** None, since a majority of its replicas goes on. */
        NONE,
        /** Those within the lag of the promoted site. */
        LAG,
        /** Those that only the lost replicas had, since a minority goes on. */
        MINORITY,
        /** All: no replica of the group has data. */
        LOST,
        /** All: the quorum keyspace begins empty. */
        EMPTIED
    }

    /** A loss of which only the extent is known. */
    public static KeyspaceLoss of(String keyspace, Extent extent) {
        return new KeyspaceLoss(keyspace, extent, Optional.empty(), false, 0);
    }

    public void write(RowWriter to) {
        to.text(keyspace).choice(extent).optional(lastRevision, to::varint);
        to.flag(isTorn).varint(discardedChanges);
    }

    public static KeyspaceLoss read(RowReader from) {
        return new KeyspaceLoss(
                from.text(),
                from.choice(Extent.values()),
                from.optional(from::varint),
                from.flag(),
                from.varint());
    }
}
