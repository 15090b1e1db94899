package io.quorate.adapter.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What unfinished handshakes may take together. */
final class PendingHandshakesTest {

    private static final byte[] MEBIBYTE = new byte[1 << 20];

    private final TlsFailures failures = new TlsFailures(Port.CLIENT);
    private final PendingHandshakes pending =
            new PendingHandshakes(failures, PendingHandshakes.TIMEOUT);

    private List<EmbeddedChannel> connect(int count) {
        return Stream.generate(() -> new EmbeddedChannel(pending.new Entry()))
                .limit(count)
                .toList();
    }

    private static void send(EmbeddedChannel connection, long mebibytes) {
        for (int i = 0; i < mebibytes; i++)
            connection.writeInbound(Unpooled.wrappedBuffer(MEBIBYTE));
    }

    @Test
    void theOneThatHasSentMostGoesWhenAllHaveSentTooMuch() {
        List<EmbeddedChannel> all = connect(3);
        send(all.get(1), PendingHandshakes.BYTES_MAX / MEBIBYTE.length);
        assertEquals(0, failures.count(HandshakeFailure.EVICTED));
        send(all.get(2), 2);
        assertEquals(
                List.of(true, false, true), all.stream().map(EmbeddedChannel::isOpen).toList());
        assertEquals(1, failures.count(HandshakeFailure.EVICTED));
    }

    @Test
    void aSilentOneGoesAfterTenSeconds() {
        var silent = new EmbeddedChannel();
        silent.freezeTime();
        silent.pipeline().addLast(pending.new Entry()).fireChannelActive();
        silent.advanceTimeBy(9_999, TimeUnit.MILLISECONDS);
        silent.runPendingTasks();
        assertTrue(silent.isOpen());
        silent.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        silent.runPendingTasks();
        assertFalse(silent.isOpen());
        assertEquals(1, failures.count(HandshakeFailure.TIMEOUT));
    }

    @Test
    void theOldestGoesWhenThereAreTooMany() {
        List<EmbeddedChannel> all = connect(PendingHandshakes.COUNT_MAX + 1);
        assertEquals(all.subList(0, 1), all.stream().filter(each -> !each.isOpen()).toList());
    }
}
