package io.quorate.peer.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;

import io.quorate.core.causal.RingChange;
import io.quorate.core.engine.GroupId;
import io.quorate.peer.MalformedMessage;
import io.quorate.peer.PeerCodec;
import io.quorate.peer.v1.PeerMessage;
import io.quorate.peer.v1.RingPetition;
import io.quorate.replica.node.RingChangeRequest;

import org.junit.jupiter.api.Test;

import java.util.List;

final class DynamoCodecTest {

    private final PeerCodec codec = PeerCodecs.ALL;

    @Test
    void eachPetitionArrivesAsItWasSent() throws MalformedMessage {
        for (RingChange change :
                List.of(
                        new RingChange.Follow(),
                        new RingChange.Joined(0),
                        new RingChange.Left(7))) {
            var petition = new RingChangeRequest(change);
            assertEquals(petition, codec.decode(codec.encode(new GroupId(2), petition)));
        }
    }

    @Test
    void anEmptyPetitionOrMessageIsMalformed() {
        var petition =
                PeerMessage.newBuilder().setGroup(2).setPetition(RingPetition.getDefaultInstance());
        var envelope = PeerMessage.newBuilder().setGroup(2).setLetter(ByteString.EMPTY);
        assertThrows(MalformedMessage.class, () -> codec.decode(petition.build()));
        assertThrows(MalformedMessage.class, () -> codec.decode(envelope.build()));
    }
}
