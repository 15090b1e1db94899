package io.quorate.peer;

import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;

import java.util.List;

/** Translates peer messages to protobuf and back, by a table of their kinds. Immutable. */
public final class PeerCodec {

    private final List<MessageKind<?>> kinds;

    /** Creates a codec. The kinds are searched in order, so frequent ones should come first. */
    public PeerCodec(MessageKind<?>... kinds) {
        this.kinds = List.of(kinds);
    }

    /**
     * Encodes a message for the wire. The result shares the payloads' arrays, without a copy.
     *
     * @throws IllegalArgumentException if this codec does not know the message's kind
     */
    public io.quorate.peer.v1.PeerMessage encode(GroupId group, PeerMessage message) {
        for (MessageKind<?> kind : kinds) {
            if (!kind.type().isInstance(message)) continue;
            var wire = io.quorate.peer.v1.PeerMessage.newBuilder().setGroup(group.value());
            kind.encode(wire, message);
            return wire.build();
        }
        throw new IllegalArgumentException("no codec for " + message.getClass());
    }

    /** Decodes a message from protobuf. Throws if it is forged, corrupt or of an unknown kind. */
    public PeerMessage decode(io.quorate.peer.v1.PeerMessage wire) throws MalformedMessage {
        if (wire.getGroup() <= 0) throw new MalformedMessage("group " + wire.getGroup());
        for (MessageKind<?> kind : kinds) {
            if (kind.body() == wire.getBodyCase()) return kind.decoder().decode(wire);
        }
        throw new MalformedMessage("a message of an unknown kind");
    }
}
