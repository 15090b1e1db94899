package io.quorate.adapter.grpc.dynamo;

import io.quorate.adapter.grpc.peer.MalformedMessage;
import io.quorate.adapter.grpc.peer.PeerCodec;
import io.quorate.adapter.grpc.transport.Payloads;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.peer.v1.RingPetition;
import io.quorate.replica.dynamo.RingEnvelopeCodec;
import io.quorate.replica.node.RingChangeRequest;

/** Translates the messages of rings. Another codec translates all other messages. */
public final class DynamoCodec implements PeerCodec {

    private final PeerCodec others;

    public DynamoCodec(PeerCodec others) {
        this.others = others;
    }

    @Override
    public io.quorate.peer.v1.PeerMessage encode(GroupId group, PeerMessage message) {
        return switch (message) {
            case RingEnvelope envelope ->
                    to(group)
                            .setLetter(Payloads.toWire(RingEnvelopeCodec.encode(envelope)))
                            .build();
            case RingChangeRequest petition ->
                    to(group).setPetition(encode(petition.change())).build();
            default -> others.encode(group, message);
        };
    }

    private static RingPetition.Builder encode(RingChange change) {
        return switch (change) {
            case RingChange.Follow() -> RingPetition.newBuilder().setFollow(true);
            case RingChange.Joined(int seat) -> RingPetition.newBuilder().setJoined(seat);
            case RingChange.Left(int seat) -> RingPetition.newBuilder().setLeft(seat);
        };
    }

    private static io.quorate.peer.v1.PeerMessage.Builder to(GroupId ring) {
        return io.quorate.peer.v1.PeerMessage.newBuilder().setGroup(ring.value());
    }

    @Override
    public PeerMessage decode(io.quorate.peer.v1.PeerMessage message) throws MalformedMessage {
        if (message.hasPetition()) return new RingChangeRequest(change(message.getPetition()));
        if (!message.hasLetter()) return others.decode(message);
        return RingEnvelopeCodec.decode(Payloads.fromWire(message.getLetter()))
                .orElseThrow(() -> new MalformedMessage("a ring's letter that cannot be read"));
    }

    /** A change of a seat that does not exist has no effect, so any number may pass. */
    private static RingChange change(RingPetition petition) throws MalformedMessage {
        return switch (petition.getChangeCase()) {
            case FOLLOW -> new RingChange.Follow();
            case JOINED -> new RingChange.Joined(petition.getJoined());
            case LEFT -> new RingChange.Left(petition.getLeft());
            case CHANGE_NOT_SET -> throw new MalformedMessage("a petition without a change");
        };
    }
}
