package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;

import java.util.List;

/** An update about the cluster, which a node gives to a ring before the first turn, and after each change. */
public sealed interface Surroundings {

    /** The ring in the node's directory. An older one than the machine knows has no effect. */
    record RingIs(Ring ring) implements Surroundings {}

    /** The cluster's voters. */
    record MembersAre(List<NodeId> members) implements Surroundings {}

    /** The cluster version, once it is higher than the one that brought rings. */
    record VersionIs(int clusterVersion) implements Surroundings {}

    /** The members that seem dead. They are asked last, get hints, and cause early refusals. */
    record DownAre(List<NodeId> down) implements Surroundings {}
}
