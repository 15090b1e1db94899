package io.quorate.peer.codec;

import static io.quorate.peer.MalformedMessage.nonNegative;
import static io.quorate.transport.Payloads.toWire;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.peer.v1.SnapshotChunk;
import io.quorate.peer.v1.SnapshotEnded;
import io.quorate.peer.v1.SnapshotOutcome;
import io.quorate.peer.v1.SnapshotWant;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.MalformedManifest;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotMessage;
import io.quorate.replica.snapshot.SnapshotMessage.Outcome;
import io.quorate.transport.Payloads;

public final class SnapshotCodec {

    public static final MessageKind<SnapshotMessage> KIND =
            new MessageKind<>(
                    SnapshotMessage.class,
                    BodyCase.SNAPSHOT,
                    (wire, message) -> encode(message, wire.getSnapshotBuilder()),
                    wire -> decode(wire.getSnapshot()));

    /**
     * The all-zero id, which stands for a snapshot that is not taken yet. On the wire, a Preparing
     * message is encoded as a Busy message with this id, because older releases would reject a new
     * kind of message.
     */
    private static final Bytes UNNAMED = Bytes.wrap(new byte[ContentHash.BYTES]);

    private SnapshotCodec() {}

    private static void encode(
            SnapshotMessage message, io.quorate.peer.v1.SnapshotMessage.Builder wire) {
        switch (message) {
            case SnapshotMessage.Needed(long index) ->
                    wire.getNeededBuilder().setBehindIndex(index);
            case SnapshotMessage.Preparing() ->
                    wire.getUnderwayBuilder().setSnapshot(toWire(UNNAMED));
            case SnapshotMessage.Offer offer ->
                    wire.getOfferBuilder().setManifest(toWire(offer.manifest().encode()));
            case SnapshotMessage.Busy busy ->
                    wire.getUnderwayBuilder().setSnapshot(toWire(busy.snapshot()));
            case SnapshotMessage.ChunkRequest want ->
                    wire.getWantBuilder()
                            .setSnapshot(toWire(want.snapshot()))
                            .setFile(want.file())
                            .setOffset(want.offset())
                            .setLength(want.length());
            case SnapshotMessage.Chunk chunk ->
                    wire.getChunkBuilder()
                            .setSnapshot(toWire(chunk.snapshot()))
                            .setFile(chunk.file())
                            .setOffset(chunk.offset())
                            .setCrc(chunk.crc())
                            .setContent(toWire(chunk.content()));
            case SnapshotMessage.Ended ended ->
                    wire.getEndedBuilder()
                            .setSnapshot(toWire(ended.snapshot()))
                            .setOutcome(encode(ended.outcome()));
        }
    }

    private static SnapshotOutcome encode(Outcome outcome) {
        return switch (outcome) {
            case HELD -> SnapshotOutcome.HELD;
            case FAILED -> SnapshotOutcome.FAILED;
        };
    }

    private static SnapshotMessage decode(io.quorate.peer.v1.SnapshotMessage message)
            throws MalformedMessage {
        return switch (message.getBodyCase()) {
            case NEEDED ->
                    new SnapshotMessage.Needed(
                            nonNegative("index", message.getNeeded().getBehindIndex()));
            case OFFER -> {
                try {
                    Bytes manifest = Payloads.fromWire(message.getOffer().getManifest());
                    yield new SnapshotMessage.Offer(Manifest.decode(manifest));
                } catch (MalformedManifest malformed) {
                    throw new MalformedMessage("a manifest " + malformed.getMessage());
                }
            }
            case UNDERWAY -> {
                Bytes snapshot = id(message.getUnderway().getSnapshot());
                yield snapshot.equals(UNNAMED)
                        ? new SnapshotMessage.Preparing()
                        : new SnapshotMessage.Busy(snapshot);
            }
            case WANT -> {
                SnapshotWant body = message.getWant();
                yield new SnapshotMessage.ChunkRequest(
                        id(body.getSnapshot()),
                        nonNegative("file", body.getFile()),
                        nonNegative("offset", body.getOffset()),
                        nonNegative("length", body.getLength()));
            }
            case CHUNK -> {
                SnapshotChunk body = message.getChunk();
                yield new SnapshotMessage.Chunk(
                        id(body.getSnapshot()),
                        nonNegative("file", body.getFile()),
                        nonNegative("offset", body.getOffset()),
                        body.getCrc(),
                        Payloads.fromWire(body.getContent()));
            }
            case ENDED -> {
                SnapshotEnded body = message.getEnded();
                yield new SnapshotMessage.Ended(
                        id(body.getSnapshot()),
                        switch (body.getOutcome()) {
                            case HELD -> Outcome.HELD;
                            case FAILED -> Outcome.FAILED;
                            case SNAPSHOT_OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
                                    throw new MalformedMessage("outcome " + body.getOutcomeValue());
                        });
            }
            case BODY_NOT_SET -> throw new MalformedMessage("a snapshot's message without a body");
        };
    }

    private static Bytes id(ByteString snapshot) throws MalformedMessage {
        if (snapshot.size() == ContentHash.BYTES) return Bytes.wrap(snapshot.toByteArray());
        throw new MalformedMessage("a snapshot's name of " + snapshot.size() + " bytes");
    }
}
