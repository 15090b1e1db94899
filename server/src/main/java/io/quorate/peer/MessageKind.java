package io.quorate.peer;

import io.quorate.core.engine.PeerMessage;
import io.quorate.peer.v1.PeerMessage.BodyCase;

import java.util.function.BiConsumer;

/**
 * One row of a {@link PeerCodec}: maps one message type to one case of the protobuf body.
 *
 * @param encoder sets that case; it may share the payloads' arrays
 */
public record MessageKind<M extends PeerMessage>(
        Class<M> type,
        BodyCase body,
        BiConsumer<io.quorate.peer.v1.PeerMessage.Builder, M> encoder,
        Decoder<M> decoder) {

    public interface Decoder<M> {
        M decode(io.quorate.peer.v1.PeerMessage wire) throws MalformedMessage;
    }

    void encode(io.quorate.peer.v1.PeerMessage.Builder wire, PeerMessage message) {
        encoder.accept(wire, type.cast(message));
    }
}
