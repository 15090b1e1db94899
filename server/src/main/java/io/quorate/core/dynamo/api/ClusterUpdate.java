package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.List;

/**
 * An update about the cluster, which a node gives to a ring before the first turn, and after each
 * change.
 */
public sealed interface ClusterUpdate {

    /** The ring in the node's directory. An older one than the machine knows has no effect. */
    record RingChanged(Ring ring) implements ClusterUpdate {}

    /** The limits of the keyspace. */
    record QuotaChanged(Quota quota) implements ClusterUpdate {}

    /** The cluster's voters. */
    record MembersChanged(List<NodeId> members) implements ClusterUpdate {}

    /** The cluster version, once it is higher than the one that brought rings. */
    record VersionChanged(int clusterVersion) implements ClusterUpdate {}

    /** The members that seem dead. They are asked last, get hints, and cause early refusals. */
    record DownChanged(List<NodeId> down) implements ClusterUpdate {}
}
