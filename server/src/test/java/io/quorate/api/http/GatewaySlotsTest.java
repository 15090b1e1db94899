package io.quorate.api.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

class GatewaySlotsTest {

    @Test
    void aSlotIsFreeAgainWhenItsChannelCloses() {
        var slots = new GatewaySlots(1 << 20);
        List<EmbeddedChannel> open =
                Stream.generate(EmbeddedChannel::new).limit(100).takeWhile(slots::take).toList();
        assertEquals(14, open.size());

        open.getFirst().close().syncUninterruptibly();
        assertTrue(slots.take(new EmbeddedChannel()));
        assertFalse(slots.take(new EmbeddedChannel()));
    }
}
