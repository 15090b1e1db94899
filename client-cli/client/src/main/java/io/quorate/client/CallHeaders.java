package io.quorate.client;

import io.grpc.Metadata;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.RedirectHeader;

/**
 * The headers of calls. The usual ones are encoded once for each cluster, and each call gets a
 * copy. Owned by the event loop.
 */
final class CallHeaders {

    private long encodedClusterId;
    private Metadata direct = encodeDirect(0);

    /** The header that names the cluster for which a call is meant, once that is known. */
    static Metadata of(long clusterId) {
        var headers = new Metadata();
        if (clusterId != 0) headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        return headers;
    }

    /** The same for a call that finds the leader by itself, so that no member forwards it. */
    Metadata direct(long clusterId) {
        if (clusterId != encodedClusterId) {
            encodedClusterId = clusterId;
            direct = encodeDirect(clusterId);
        }
        var copy = new Metadata();
        copy.merge(direct);
        return copy;
    }

    private static Metadata encodeDirect(long clusterId) {
        Metadata headers = of(clusterId);
        RedirectHeader.addTo(headers);
        return headers;
    }
}
