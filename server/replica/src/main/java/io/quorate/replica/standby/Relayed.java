package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;

import java.util.List;

/**
 * Messages for the learners of one site. The origin sends them to only one node of that site, which
 * forwards each message to the other receivers.
 */
public record Relayed(NodeId origin, List<Item> items) implements PeerMessage {

    /** One message, and all replicas that are to get it. The message lacks their numbers. */
    public record Item(GroupId group, List<NodeId> receivers, PeerMessage message) {}

    @Override
    public int bytes() {
        return items.stream()
                .mapToInt(item -> item.message.bytes() + 8 * item.receivers.size())
                .sum();
    }
}
