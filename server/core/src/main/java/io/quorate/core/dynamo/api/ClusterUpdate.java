package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.List;

/** Cluster state that a node passes to a quorum keyspace, at startup and whenever it changes. */
public sealed interface ClusterUpdate {

    /** The replica set that the keyspace directory now lists. Ignored if a newer one is known. */
    record RingChanged(Ring ring) implements ClusterUpdate {}

    /** The most keys and bytes of the keyspace; 0 for no limit. */
    record Quota(long keysMax, long bytesMax) implements ClusterUpdate {

        public static final Quota NONE = new Quota(0, 0);

        /** Whether a change grows a keyspace beyond this quota. Shrinking is always allowed. */
        public boolean isExceeded(RowTotals before, RowTotals after) {
            return (keysMax > 0 && after.keys() > Math.max(keysMax, before.keys()))
                    || (bytesMax > 0 && after.bytes() > Math.max(bytesMax, before.bytes()));
        }
    }

    /** The members that may hold a replica of the ring. */
    record MembersChanged(List<NodeId> members) implements ClusterUpdate {}

    /**
     * The cluster's feature version has changed. Until it gets this update, a replica assumes the
     * first version that supported quorum keyspaces.
     */
    record VersionChanged(int clusterVersion) implements ClusterUpdate {}

    /**
     * The members that seem to be down. This node avoids these members and stores hints for them. A
     * request fails fast if it needs one of them.
     */
    record DownChanged(List<NodeId> down) implements ClusterUpdate {}
}
