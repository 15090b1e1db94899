package io.quorate.cli.doctor;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The data that one keyspace loses if the operator takes a step that the doctor proposes.
 *
 * @param changes roughly how many changes are lost, if the extent is {@link Extent#KNOWN}
 * @param isOfPartitions whether the loss affects only some partitions of the keyspace
 */
record Loss(String keyspace, Extent extent, long changes, boolean isOfPartitions) {

    /** The wildcard that replaces a keyspace's name when no member can list the keyspaces. */
    static final String EVERY_KEYSPACE = "*";

    /**
     * The loss of any writes that the surviving replicas lack, in every keyspace. This includes
     * keyspaces that the surviving replicas have never heard of.
     */
    static final Loss IN_EVERY_KEYSPACE = new Loss(EVERY_KEYSPACE, Extent.UNREPLICATED, 0, false);

    /** How much is lost, in increasing order. Each value includes the losses of those before it. */
    enum Extent {
        /** Any writes that the surviving replicas have not received. There may be none. */
        UNREPLICATED,
        /**
         * Changes that a reachable member or a backup is known to have. The step that the doctor
         * proposes would lose them.
         */
        KNOWN,
        /** All keys. */
        ALL
    }

    /**
     * Merges losses into one per keyspace, with the greatest extent and the sum of the changes. The
     * result is sorted by keyspace name.
     */
    static List<Loss> merge(Collection<Loss> losses) {
        SortedMap<String, Loss> byName = new TreeMap<>();
        losses.forEach(loss -> byName.merge(loss.keyspace, loss, Loss::plus));
        return List.copyOf(byName.values());
    }

    private Loss plus(Loss other) {
        Extent greater = extent.compareTo(other.extent) < 0 ? other.extent : extent;
        return new Loss(
                keyspace, greater, changes + other.changes, isOfPartitions && other.isOfPartitions);
    }
}
