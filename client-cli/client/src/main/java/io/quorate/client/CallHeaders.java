package io.quorate.client;

import io.grpc.Metadata;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.RedirectHeader;

/**
 * The headers of calls to one group. The usual ones are encoded once for each cluster, and each
 * call gets a copy. Owned by the event loop.
 */
final class CallHeaders {

    private final int group;
    private long encodedClusterId;
    private Metadata direct;

    CallHeaders(int group) {
        this.group = group;
        this.direct = encodeDirect(0);
    }

    /** The headers that name the group of a call, and its cluster once that is known. */
    Metadata of(long clusterId) {
        var headers = new Metadata();
        if (clusterId != 0) headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        GroupHeader.addTo(headers, group);
        return headers;
    }

    /** The headers for a call that finds the leader itself: members redirect it, not forward it. */
    Metadata direct(long clusterId) {
        if (clusterId != encodedClusterId) {
            encodedClusterId = clusterId;
            direct = encodeDirect(clusterId);
        }
        var copy = new Metadata();
        copy.merge(direct);
        return copy;
    }

    private Metadata encodeDirect(long clusterId) {
        Metadata headers = of(clusterId);
        RedirectHeader.addTo(headers);
        return headers;
    }
}
