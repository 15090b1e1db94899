package io.quorate.peer.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;

import io.quorate.core.command.Digest;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.raft.RaftMessage;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.v1.DigestSum;
import io.quorate.replica.api.ReplicaHealth;
import io.quorate.replica.digest.DigestMessage;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class DigestCodecTest {

    private static final PeerCodec CODEC = PeerCodecs.ALL;

    @Test
    void digestReportsRoundTrip() throws MalformedMessage {
        List<PeerMessage> messages =
                List.of(
                        new DigestMessage(7, new Result.Computed(5, new Digest(-1, 2))),
                        new DigestMessage(Long.MAX_VALUE, new Result.Corrupt()),
                        new DigestMessage(
                                8,
                                new Result.Corrupt(
                                        Optional.of(new Result.Computed(5, new Digest(-1, 2))))),
                        new RaftMessage.TimeoutNow(3));
        for (PeerMessage message : messages) {
            assertEquals(message, CODEC.decode(CODEC.encode(GroupId.FIRST, message)));
        }
    }

    @Test
    void everyHealthValueRoundTrips() throws MalformedMessage {
        for (ReplicaHealth health : ReplicaHealth.values()) {
            var report = new ReplicaHealth.Report(health);
            assertEquals(report, CODEC.decode(CODEC.encode(GroupId.FIRST, report)));
        }
    }

    @Test
    void malformedMessagesAreRefused() {
        refuses(io.quorate.peer.v1.DigestMessage.newBuilder().setIndex(1).build());
        refuses(sum(7, DigestSum.newBuilder().setDigest(ByteString.copyFrom(new byte[15]))));
        refuses(sum(7, DigestSum.newBuilder().setDigest(ByteString.copyFrom(new byte[17]))));
        refuses(sum(-1, DigestSum.newBuilder().setDigest(ByteString.copyFrom(new byte[16]))));
        var negative = DigestSum.newBuilder().setRevision(-1);
        refuses(sum(7, negative.setDigest(ByteString.copyFrom(new byte[16]))));
    }

    private static io.quorate.peer.v1.DigestMessage sum(long index, DigestSum.Builder sum) {
        return io.quorate.peer.v1.DigestMessage.newBuilder().setIndex(index).setComes(sum).build();
    }

    private static void refuses(io.quorate.peer.v1.DigestMessage digest) {
        var message =
                io.quorate.peer.v1.PeerMessage.newBuilder()
                        .setGroup(GroupId.FIRST.value())
                        .setDigest(digest)
                        .build();
        assertThrows(MalformedMessage.class, () -> CODEC.decode(message));
    }
}
