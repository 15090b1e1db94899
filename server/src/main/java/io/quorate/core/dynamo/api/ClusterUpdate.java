package io.quorate.core.dynamo.api;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.List;

/**
 * An update about the cluster. A node sends these to a ring at its start, and after each change.
 */
public sealed interface ClusterUpdate {

    /** The ring as the node's directory has it. Ignored if the machine knows a newer one. */
    record RingChanged(Ring ring) implements ClusterUpdate {}

    /** The limits of the keyspace. */
    record QuotaChanged(Quota quota) implements ClusterUpdate {}

    /** The cluster's voters. */
    record MembersChanged(List<NodeId> members) implements ClusterUpdate {}

    /** The cluster version. Sent only once it is above the version that introduced rings. */
    record VersionChanged(int clusterVersion) implements ClusterUpdate {}

    /**
     * The members that seem down. They are avoided, hints are stored for them, and requests that
     * need them fail fast.
     */
    record DownChanged(List<NodeId> down) implements ClusterUpdate {}
}
