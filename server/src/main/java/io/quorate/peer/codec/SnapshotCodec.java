package io.quorate.peer.codec;

import static io.quorate.peer.MalformedMessage.nonNegative;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.peer.v1.SnapshotChunk;
import io.quorate.peer.v1.SnapshotEnded;
import io.quorate.peer.v1.SnapshotNeeded;
import io.quorate.peer.v1.SnapshotOffer;
import io.quorate.peer.v1.SnapshotOutcome;
import io.quorate.peer.v1.SnapshotUnderway;
import io.quorate.peer.v1.SnapshotWant;
import io.quorate.replica.snapshot.ContentHash;
import io.quorate.replica.snapshot.MalformedManifest;
import io.quorate.replica.snapshot.Manifest;
import io.quorate.replica.snapshot.SnapshotMessage;
import io.quorate.replica.snapshot.SnapshotMessage.Outcome;
import io.quorate.transport.Payloads;

/** Encodes and decodes the messages of snapshot transfers. */
public final class SnapshotCodec {

    public static final MessageKind<SnapshotMessage> KIND =
            new MessageKind<>(
                    SnapshotMessage.class,
                    BodyCase.SNAPSHOT,
                    (wire, message) -> wire.setSnapshot(encode(message)),
                    wire -> decode(wire.getSnapshot()));

    /**
     * The all-zero id for a snapshot that is not taken yet. A Preparing message is sent as a Busy
     * message with this id, because older releases reject new kinds of messages.
     */
    private static final Bytes UNNAMED = Bytes.wrap(new byte[ContentHash.BYTES]);

    private SnapshotCodec() {}

    private static io.quorate.peer.v1.SnapshotMessage encode(SnapshotMessage message) {
        var wire = io.quorate.peer.v1.SnapshotMessage.newBuilder();
        return switch (message) {
            case SnapshotMessage.Needed(long behindIndex) ->
                    wire.setNeeded(SnapshotNeeded.newBuilder().setBehindIndex(behindIndex)).build();
            case SnapshotMessage.Preparing() -> encode(new SnapshotMessage.Busy(UNNAMED));
            case SnapshotMessage.Offer offer ->
                    wire.setOffer(
                                    SnapshotOffer.newBuilder()
                                            .setManifest(
                                                    Payloads.toWire(offer.manifest().encode())))
                            .build();
            case SnapshotMessage.Busy underway ->
                    wire.setUnderway(
                                    SnapshotUnderway.newBuilder()
                                            .setSnapshot(Payloads.toWire(underway.snapshot())))
                            .build();
            case SnapshotMessage.ChunkRequest want ->
                    wire.setWant(
                                    SnapshotWant.newBuilder()
                                            .setSnapshot(Payloads.toWire(want.snapshot()))
                                            .setFile(want.file())
                                            .setOffset(want.offset())
                                            .setLength(want.length()))
                            .build();
            case SnapshotMessage.Chunk chunk ->
                    wire.setChunk(
                                    SnapshotChunk.newBuilder()
                                            .setSnapshot(Payloads.toWire(chunk.snapshot()))
                                            .setFile(chunk.file())
                                            .setOffset(chunk.offset())
                                            .setCrc(chunk.crc())
                                            .setContent(Payloads.toWire(chunk.content())))
                            .build();
            case SnapshotMessage.Ended ended ->
                    wire.setEnded(
                                    SnapshotEnded.newBuilder()
                                            .setSnapshot(Payloads.toWire(ended.snapshot()))
                                            .setOutcome(encode(ended.outcome())))
                            .build();
        };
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
            case NEEDED -> {
                long behindIndex = nonNegative("index", message.getNeeded().getBehindIndex());
                yield new SnapshotMessage.Needed(behindIndex);
            }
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
