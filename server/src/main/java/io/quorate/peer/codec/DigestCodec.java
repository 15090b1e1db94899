package io.quorate.peer.codec;

import static io.quorate.peer.MalformedMessage.nonNegative;

import io.quorate.core.Bytes;
import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.MessageKind;
import io.quorate.peer.v1.DigestSum;
import io.quorate.peer.v1.Health;
import io.quorate.peer.v1.PeerMessage.BodyCase;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.digest.DigestMessage;
import io.quorate.transport.Payloads;

import java.util.Optional;

public final class DigestCodec {

    public static final MessageKind<DigestMessage> DIGEST =
            new MessageKind<>(
                    DigestMessage.class,
                    BodyCase.DIGEST,
                    (wire, message) -> wire.setDigest(encode(message)),
                    wire -> decode(wire.getDigest()));

    public static final MessageKind<ReplicaHealth.Report> HEALTH =
            new MessageKind<>(
                    ReplicaHealth.Report.class,
                    BodyCase.HEALTH,
                    (wire, message) -> wire.setHealth(encode(message.health())),
                    wire -> new ReplicaHealth.Report(decode(wire.getHealth())));

    private DigestCodec() {}

    private static io.quorate.peer.v1.DigestMessage encode(DigestMessage message) {
        var wire = io.quorate.peer.v1.DigestMessage.newBuilder().setIndex(message.index());
        return switch (message.claim()) {
            case Result.Computed computed -> wire.setComes(sum(computed)).build();
            case Result.Corrupt(Optional<Result.Computed> kept) -> {
                kept.ifPresent(computed -> wire.setKept(sum(computed)));
                yield wire.setDamaged(true).build();
            }
            case Result.Missing _ -> throw new IllegalArgumentException("nobody says that");
        };
    }

    private static Health encode(ReplicaHealth health) {
        return switch (health) {
            case FIT -> Health.HEALTH_FIT;
            case DIVIDED -> Health.HEALTH_DIVIDED;
            case BEHIND -> Health.HEALTH_BEHIND;
            case STORE_STALLED -> Health.HEALTH_STORE_STALLED;
            case DISK_STALLED -> Health.HEALTH_DISK_STALLED;
            case DISK_FULL -> Health.HEALTH_DISK_FULL;
            case CORRUPT -> Health.HEALTH_CORRUPT;
            case STOPPING -> Health.HEALTH_STOPPING;
        };
    }

    /**
     * Decodes a health report. An unknown problem, sent by a later release, counts as lagging, so
     * that the member is not chosen to lead.
     */
    private static ReplicaHealth decode(Health health) {
        for (ReplicaHealth known : ReplicaHealth.values()) {
            if (encode(known) == health) return known;
        }
        return ReplicaHealth.BEHIND;
    }

    private static DigestSum sum(Result.Computed computed) {
        return DigestSum.newBuilder()
                .setRevision(computed.revision())
                .setDigest(Payloads.toWire(computed.digest().encode()))
                .build();
    }

    private static DigestMessage decode(io.quorate.peer.v1.DigestMessage wire)
            throws MalformedMessage {
        long index = nonNegative("index", wire.getIndex());
        return switch (wire.getSaidCase()) {
            case COMES -> new DigestMessage(index, computed(wire.getComes()));
            case DAMAGED -> {
                Optional<Result.Computed> kept =
                        wire.hasKept() ? Optional.of(computed(wire.getKept())) : Optional.empty();
                yield new DigestMessage(index, new Result.Corrupt(kept));
            }
            case SAID_NOT_SET -> throw new MalformedMessage("a digest's message without a body");
        };
    }

    private static Result.Computed computed(DigestSum sum) throws MalformedMessage {
        Bytes digest = Payloads.fromWire(sum.getDigest());
        if (digest.size() != Digest.BYTES) {
            throw new MalformedMessage("a digest of " + digest.size() + " bytes");
        }
        return new Result.Computed(
                nonNegative("revision", sum.getRevision()), Digest.decode(digest));
    }
}
