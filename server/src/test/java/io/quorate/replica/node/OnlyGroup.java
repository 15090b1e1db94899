package io.quorate.replica.node;

import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;

/** The mailboxes of a node that holds group 1 alone. */
public record OnlyGroup(Arrivals first) implements Mailboxes {
    @Override
    public void post(GroupId group, Arrival arrival) {
        if (group.isFirst()) first.post(arrival);
    }

    @Override
    public void postAll(Arrival arrival) {
        first.post(arrival);
    }
}
