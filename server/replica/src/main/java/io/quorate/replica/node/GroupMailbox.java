package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaStatus;

import java.util.function.Supplier;

/** The mailbox of one replica, for adapters that know only one group. */
public record GroupMailbox(Mailboxes node, GroupId group, Supplier<ReplicaStatus> statuses)
        implements ReplicaMailbox {

    @Override
    public void post(ReplicaInput input) {
        node.post(group, input);
    }

    @Override
    public ReplicaStatus status() {
        return statuses.get();
    }
}
