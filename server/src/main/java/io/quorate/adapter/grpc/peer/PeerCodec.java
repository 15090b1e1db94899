package io.quorate.adapter.grpc.peer;

import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;

/** Translates the messages of one engine to protobuf and back. Has no state. */
public interface PeerCodec {

    /**
     * The wire form of a message, which shares the payloads' arrays.
     *
     * @throws IllegalArgumentException if the message is not of this codec's engine
     */
    io.quorate.peer.v1.PeerMessage encode(GroupId group, PeerMessage message);

    /**
     * The message of a wire form.
     *
     * @throws MalformedMessage if it is forged, corrupt or of another engine
     */
    PeerMessage decode(io.quorate.peer.v1.PeerMessage message) throws MalformedMessage;
}
