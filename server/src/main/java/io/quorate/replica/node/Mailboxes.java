package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;

/** How adapters reach the replicas of a node. */
public interface Mailboxes {

    /**
     * Queues an input for one group. If the node does not host the group, a request is refused, and
     * any other input is dropped.
     */
    void post(GroupId group, ReplicaInput input);

    /** Queues an input for every group. */
    void postAll(ReplicaInput input);
}
