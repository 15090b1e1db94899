package io.quorate.replica.api;

import io.quorate.core.NodeId;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node's place among the sites means for each of its replicas.
 *
 * @param neighbours the members of this node's site that are up, with this node
 * @param far the peers in other sites, with those sites
 * @param epoch that of the promotion which has made this node a voter, or 0. A replica does not
 *     campaign before its log has reached it
 * @param fence why the node serves only eventual reads, if it does
 * @param isIsolated whether its logs must stay as they are
 */
public record SiteStatus(
        NodeId self,
        List<NodeId> neighbours,
        Map<NodeId, String> far,
        long epoch,
        Optional<Failure.Fenced> fence,
        boolean isIsolated) {

    /** Of a node in a cluster without sites. */
    public static SiteStatus plain(NodeId self) {
        return new SiteStatus(
                self, List.of(self), Collections.emptyMap(), 0, Optional.empty(), false);
    }

    /** Whether two nodes share a site, and this node is in another. */
    public boolean areFarTogether(NodeId one, NodeId other) {
        return far.containsKey(one) && far.get(one).equals(far.get(other));
    }

    public SiteStatus fenced(Failure.Fenced why) {
        return new SiteStatus(self, neighbours, far, epoch, Optional.of(why), isIsolated);
    }
}
