package io.quorate.peer;

import io.quorate.core.NodeId;
import io.quorate.core.placement.Sites;

import java.util.Map;

/** Describes a node that has no site, and no limit on groups and rings. */
public final class TestNodeInfo {

    private TestNodeInfo() {}

    public static LocalNodeInfo of(
            long clusterId,
            NodeId node,
            long incarnation,
            String clientAddress,
            String peerAddress,
            String version,
            String engine,
            String zone) {
        return new LocalNodeInfo(
                clusterId,
                node,
                incarnation,
                clientAddress,
                peerAddress,
                version,
                engine,
                zone,
                "",
                Sites.DEFAULT,
                StoreCapacity.UNLIMITED,
                Map.of());
    }
}
