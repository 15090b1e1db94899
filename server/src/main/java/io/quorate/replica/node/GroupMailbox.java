package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.ReplicaStatus;

import java.util.function.Supplier;

/** The mailbox of one replica, for adapters that know only one group. */
public record GroupMailbox(Mailboxes node, GroupId group, Supplier<ReplicaStatus> statuses)
        implements Arrivals {

    @Override
    public void post(Arrival arrival) {
        node.post(group, arrival);
    }

    @Override
    public ReplicaStatus status() {
        return statuses.get();
    }
}
