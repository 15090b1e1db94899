package io.quorate.replica.api;

import io.quorate.core.NodeId;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's status in a multi-site cluster, as its replicas need it.
 *
 * @param neighbours the live members of this node's site, including this node
 * @param far the peers in other sites, each with its site's name
 * @param epoch the epoch of the promotion that made this node a voter, or 0. A replica does not
 *     campaign until its log has reached this epoch
 * @param fence why the node serves only eventual reads; empty if it serves everything
 * @param isIsolated whether the node is cut off from its groups, so that its logs must not change
 */
public record SiteStatus(
        NodeId self,
        List<NodeId> neighbours,
        Map<NodeId, String> far,
        long epoch,
        Optional<Failure.Fenced> fence,
        boolean isIsolated) {

    /** The status of a node in a cluster without sites. */
    public static SiteStatus plain(NodeId self) {
        return new SiteStatus(
                self, List.of(self), Collections.emptyMap(), 0, Optional.empty(), false);
    }

    /** Whether two nodes are in the same remote site. */
    public boolean areFarTogether(NodeId one, NodeId other) {
        return far.containsKey(one) && far.get(one).equals(far.get(other));
    }

    public SiteStatus fenced(Failure.Fenced why) {
        return new SiteStatus(self, neighbours, far, epoch, Optional.of(why), isIsolated);
    }
}
