package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.List;

/** Cluster state that a node passes to a quorum keyspace, at startup and whenever it changes. */
public sealed interface ClusterUpdate {

    /** The replica set that the keyspace directory now lists. Ignored if a newer one is known. */
    record RingChanged(Ring ring) implements ClusterUpdate {}

    record QuotaChanged(Quota quota) implements ClusterUpdate {}

    /** The cluster's voters. */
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
