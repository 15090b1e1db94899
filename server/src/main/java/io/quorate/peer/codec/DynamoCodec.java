package io.quorate.peer.codec;

import com.google.protobuf.ByteString;

import io.quorate.core.InvariantViolation;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.peer.v1.RingPetition;
import io.quorate.replica.dynamo.RingEnvelopeCodec;
import io.quorate.replica.node.RingChangeRequest;
import io.quorate.transport.Payloads;

/** Encodes and decodes the messages between a ring's replicas. */
public final class DynamoCodec {

    public static final MessageKind<RingEnvelope> ENVELOPE =
            new MessageKind<>(
                    RingEnvelope.class,
                    BodyCase.LETTER,
                    (wire, message) ->
                            wire.setLetter(Payloads.toWire(RingEnvelopeCodec.encode(message))),
                    wire -> envelope(wire.getLetter()));

    public static final MessageKind<RingChangeRequest> CHANGE_REQUEST =
            new MessageKind<>(
                    RingChangeRequest.class,
                    BodyCase.PETITION,
                    (wire, message) -> wire.setPetition(encode(message.change())),
                    wire -> new RingChangeRequest(change(wire.getPetition())));

    private DynamoCodec() {}

    private static RingPetition.Builder encode(RingChange change) {
        return switch (change) {
            case RingChange.Follow() -> RingPetition.newBuilder().setFollow(true);
            case RingChange.Joined(int seat) -> RingPetition.newBuilder().setJoined(seat);
            case RingChange.Left(int seat) -> RingPetition.newBuilder().setLeft(seat);
            case RingChange.Advance(long version) -> RingPetition.newBuilder().setAdvance(version);
            case RingChange.Adopt _, RingChange.Recover _ ->
                    throw new InvariantViolation("only a leader adopts or recovers a ring");
        };
    }

    private static RingEnvelope envelope(ByteString bytes) throws MalformedMessage {
        return RingEnvelopeCodec.decode(Payloads.fromWire(bytes))
                .orElseThrow(() -> new MalformedMessage("a ring's message that cannot be read"));
    }

    /**
     * Decodes a ring change. Seat numbers (replicas' positions in the ring) need no check: a change
     * to an unknown seat is ignored.
     */
    private static RingChange change(RingPetition petition) throws MalformedMessage {
        return switch (petition.getChangeCase()) {
            case FOLLOW -> new RingChange.Follow();
            case JOINED -> new RingChange.Joined(petition.getJoined());
            case LEFT -> new RingChange.Left(petition.getLeft());
            case ADVANCE -> new RingChange.Advance(petition.getAdvance());
            case CHANGE_NOT_SET -> throw new MalformedMessage("a petition without a change");
        };
    }
}
