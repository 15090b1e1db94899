package io.quorate.client.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;

import org.junit.jupiter.api.Test;

import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

final class WriteCoalescerTest {

    private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

    private ChannelFuture write(int bytes) {
        return channel.write(BufferAllocator.BUFFERS.buffer(bytes).writeZero(bytes));
    }

    @Test
    void smallWritesLeaveTogetherAndALargeOneKeepsItsPlace() {
        List<ChannelFuture> writes = List.of(write(9), write(20), write(5_000), write(7));
        channel.flush();
        List<Integer> sizes = new ArrayList<>();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            sizes.add(next.readableBytes());
            next.release();
        }
        assertEquals(List.of(29, 5_000, 7), sizes);
        assertTrue(writes.stream().allMatch(ChannelFuture::isSuccess));
    }

    /** A full socket keeps the buffer of each flush. */
    @Test
    void aSmallFlushTakesLittleMemory() {
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[80]));
        ByteBuf flushed = channel.readOutbound();
        assertTrue(flushed.capacity() <= 512, flushed::toString);
        flushed.release();
    }

    @Test
    void withTlsWritesAreGatheredBeforeTheyAreEncrypted() throws NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        var tls = new SslHandler(engine);

        channel.pipeline().addLast(tls);

        assertEquals(1, channel.outboundMessages().size(), "the handshake has begun");
        assertSame(tls, channel.pipeline().first());
        assertInstanceOf(WriteCoalescer.class, channel.pipeline().last());
        channel.releaseOutbound();
    }

    @Test
    void aWriteThatNeverLeftFailsWithItsConnection() {
        ChannelFuture write = write(9);
        assertFalse(write.isDone());
        var _ = channel.close();
        assertTrue(write.isDone() && !write.isSuccess());
    }
}
