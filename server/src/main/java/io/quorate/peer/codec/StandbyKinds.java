package io.quorate.peer.codec;

import io.quorate.core.NodeId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.replica.standby.Relayed;
import io.quorate.replica.standby.StandbyCodec;
import io.quorate.replica.standby.StandbyMessage;
import io.quorate.transport.Payloads;

import java.util.ArrayList;
import java.util.List;

final class StandbyKinds {

    static final MessageKind<StandbyMessage> MESSAGE =
            new MessageKind<>(
                    StandbyMessage.class,
                    BodyCase.STANDBY,
                    (wire, message) ->
                            wire.setStandby(Payloads.toWire(StandbyCodec.encode(message))),
                    wire ->
                            StandbyCodec.message(Payloads.fromWire(wire.getStandby()))
                                    .orElseThrow(
                                            () -> new MalformedMessage("no message about sites")));

    private StandbyKinds() {}

    /** {@code inner} is the codec of the messages that may be relayed. */
    static MessageKind<Relayed> relayed(PeerCodec inner) {
        return new MessageKind<>(
                Relayed.class,
                BodyCase.RELAYED,
                (wire, relayed) -> encode(inner, relayed, wire.getRelayedBuilder()),
                wire -> decode(inner, wire.getRelayed()));
    }

    private static void encode(
            PeerCodec inner, Relayed relayed, io.quorate.peer.v1.Relayed.Builder wire) {
        wire.setOrigin(relayed.origin().name());
        for (Relayed.Item item : relayed.items()) {
            wire.addItemsBuilder()
                    .addAllReceivers(item.receivers().stream().map(NodeId::name).toList())
                    .setMessage(inner.encode(item.group(), item.message()));
        }
    }

    private static Relayed decode(PeerCodec inner, io.quorate.peer.v1.Relayed wire)
            throws MalformedMessage {
        List<Relayed.Item> items = new ArrayList<>();
        for (var item : wire.getItemsList()) {
            if (item.getReceiversCount() > Members.MEMBERS_MAX)
                throw new MalformedMessage("too many receivers");
            List<NodeId> receivers = new ArrayList<>();
            for (String name : item.getReceiversList()) receivers.add(node(name));
            PeerMessage message = inner.decode(item.getMessage());
            var group = new GroupId(item.getMessage().getGroup());
            items.add(new Relayed.Item(group, receivers, message));
        }
        return new Relayed(node(wire.getOrigin()).node(), items);
    }

    private static NodeId node(String name) throws MalformedMessage {
        if (!NodeId.isValidInGroup(name))
            throw new MalformedMessage("a relayed message has an invalid id");
        return new NodeId(name);
    }
}
