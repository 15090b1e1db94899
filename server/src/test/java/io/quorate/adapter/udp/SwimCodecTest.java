package io.quorate.adapter.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.core.NodeId;
import io.quorate.core.swim.MemberUpdate;
import io.quorate.core.swim.Probe;
import io.quorate.core.swim.Swim;
import io.quorate.core.swim.SwimEffect;
import io.quorate.core.swim.SwimInput;
import io.quorate.core.swim.SwimMessage;
import io.quorate.core.swim.SwimTransport;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

final class SwimCodecTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final SwimCodec CODEC = new SwimCodec(0xC1);
    private static final SwimMessage PING =
            new SwimMessage(
                    A,
                    B,
                    SwimMessage.Kind.PING,
                    new Probe(A, B, 7),
                    List.of(new MemberUpdate(B, 2, List.of(A))));

    @Test
    void theFormatStays() {
        ByteBuffer bytes = CODEC.encode(PING);
        assertEquals(
                "0100000000000000c1" + "0161016200" + "0161016200000007" + "01016200000002010161",
                ByteBufUtil.hexDump(Unpooled.wrappedBuffer(bytes).skipBytes(Integer.BYTES)));
        assertEquals(Optional.of(PING), CODEC.decode(bytes));
    }

    @Test
    void aMessageOfAnotherClusterIsDropped() {
        assertEquals(Optional.empty(), new SwimCodec(0xC2).decode(CODEC.encode(PING)));
    }

    @Test
    void aTruncatedOrCorruptMessageIsDropped() {
        for (int i = 0; i < CODEC.encode(PING).limit(); i++) {
            ByteBuffer bytes = CODEC.encode(PING);
            assertEquals(Optional.empty(), CODEC.decode(bytes.slice(0, i)));
            assertEquals(Optional.empty(), CODEC.decode(bytes.put(i, (byte) (bytes.get(i) ^ 1))));
        }
    }

    @Test
    void anyByteUnderAGoodChecksumIsDroppedOrMeansWhatItSays() {
        var swim = new Swim(B, 1_000, new SplittableRandom(1));
        swim.step(0, new SwimInput.Peers(List.of(A)));
        for (int i = Integer.BYTES; i < CODEC.encode(PING).limit(); i++) {
            for (int value = 0; value < 256; value++) {
                ByteBuffer bytes = CODEC.encode(PING).put(i, (byte) value);
                var crc = new CRC32C();
                crc.update(bytes.position(Integer.BYTES));
                Optional<SwimMessage> read =
                        CODEC.decode(bytes.putInt(0, (int) crc.getValue()).rewind());
                if (read.isEmpty()) continue;
                assertEquals(bytes.rewind(), CODEC.encode(read.get()));
                swim.step(0, new SwimInput.Received(read.get(), SwimTransport.DATAGRAM));
            }
        }
    }

    @Test
    void aMessageFitsWithTheLongestIdsAndAnyNumberOfUpdates() {
        for (int length = 3; length <= NodeId.CHARACTERS_MAX; length++) {
            String format = "%0" + length + "d";
            List<NodeId> ids =
                    IntStream.range(0, 100).mapToObj(i -> new NodeId(format.formatted(i))).toList();
            var swim = new Swim(ids.getFirst(), 1_000, new SplittableRandom(1));
            swim.step(0, new SwimInput.Peers(ids.subList(1, ids.size())));
            var ping =
                    new SwimMessage(
                            ids.get(1),
                            ids.getFirst(),
                            SwimMessage.Kind.PING,
                            new Probe(ids.get(1), ids.get(2), 1),
                            ids.stream().map(id -> new MemberUpdate(id, 1, ids)).toList());
            var sent =
                    (SwimEffect.Send)
                            swim.step(0, new SwimInput.Received(ping, SwimTransport.LINK))
                                    .getLast();
            assertTrue(sent.message().updates().size() > 3);
            assertEquals(Optional.of(sent.message()), CODEC.decode(CODEC.encode(sent.message())));
        }
    }
}
