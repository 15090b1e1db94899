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
                    wire -> decodeDigest(wire.getDigest()));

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

    private static DigestMessage decodeDigest(io.quorate.peer.v1.DigestMessage digest)
            throws MalformedMessage {
        return new DigestMessage(nonNegative("index", digest.getIndex()), claim(digest));
    }

    private static Result claim(io.quorate.peer.v1.DigestMessage message) throws MalformedMessage {
        return switch (message.getSaidCase()) {
            case COMES -> computed(message.getComes());
            case DAMAGED ->
                    message.hasKept()
                            ? new Result.Corrupt(Optional.of(computed(message.getKept())))
                            : new Result.Corrupt();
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
