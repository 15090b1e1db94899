package io.quorate.boot;

import io.quorate.boot.storage.NodeStorage;
import io.quorate.core.engine.GroupId;

/**
 * The fourth stage of building a node: the replica of group 1, the host that will open all other
 * replicas, and the failure detector that they share.
 */
record NodeGroups(HostedGroup first, GroupHost host, SwimWiring swim) {

    static NodeGroups create(NodeContext node, NodeStorage storage) {
        var first =
                new HostedGroup(
                        node, GroupId.FIRST, node.config().consensus().engine(), storage.first());
        node.threads().replicas().add(GroupId.FIRST, first);
        return new NodeGroups(first, new GroupHost(node, storage.roster()), new SwimWiring(node));
    }
}
