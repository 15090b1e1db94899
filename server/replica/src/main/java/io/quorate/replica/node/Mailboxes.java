package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;

/** How adapters reach the replicas of a node. */
public interface Mailboxes {

    /** Queues an input. For a group not hosted here, refuses requests and drops other inputs. */
    void post(GroupId group, ReplicaInput input);

    /** Queues an input for every group. */
    void postAll(ReplicaInput input);
}
