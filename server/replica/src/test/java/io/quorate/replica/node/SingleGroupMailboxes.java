package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;

/** The mailboxes of a node that holds group 1 alone. */
public record SingleGroupMailboxes(ReplicaMailbox first) implements Mailboxes {
    @Override
    public void post(GroupId group, ReplicaInput input) {
        if (group.isFirst()) first.post(input);
    }

    @Override
    public void postAll(ReplicaInput input) {
        first.post(input);
    }
}
