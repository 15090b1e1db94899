package io.quorate.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

final class WriteCoalescerTest {

    private static final int LARGE = 5_000;

    private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

    @Test
    void smallWritesLeaveAsOneBufferAtTheFlush() {
        ByteBuf first = text("one ");
        channel.write(first);
        channel.write(text("two "));
        channel.write(text("three"));

        assertNull(channel.readOutbound());
        channel.flush();

        assertEquals("one two three", read());
        assertNull(channel.readOutbound());
        assertEquals(0, first.refCnt());
    }

    @Test
    void onlyAFlushAfterAWriteIsPassedOn() {
        var flushes = new AtomicInteger();
        channel.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext ctx) {
                                flushes.incrementAndGet();
                                ctx.flush();
                            }
                        });
        for (int bytes : List.of(1, LARGE)) {
            channel.write(text("x".repeat(bytes)));
            channel.flush().flush();
            assertEquals(bytes, read().length());
        }
        assertEquals(2, flushes.get());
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
    void aLargeBufferIsPassedOnUncopiedAndInOrder() {
        ByteBuf large = Unpooled.wrappedBuffer(new byte[LARGE]);
        channel.write(text("before"));
        channel.write(large);
        channel.write(text("after"));
        channel.flush();

        assertEquals("before", read());
        assertSame(large, channel.readOutbound());
        large.release();
        assertEquals("after", read());
    }

    @Test
    void moreThanOneBufferHoldsGoesIntoSeveralInOrder() {
        var all = new StringBuilder();
        for (int i = 0; i < 30_000; i++) {
            String piece = i + ",";
            all.append(piece);
            channel.write(text(piece));
        }
        channel.flush();

        var seen = new StringBuilder();
        int buffers = 0;
        while (!channel.outboundMessages().isEmpty()) {
            seen.append(read());
            buffers++;
        }
        assertEquals(all.toString(), seen.toString());
        assertTrue(buffers > 1 && buffers < 10, buffers + " buffers");
    }

    @Test
    void aPromiseCompletesOnlyWhenItsBytesWereWritten() {
        ChannelFuture written = channel.write(text("bytes"));

        assertFalse(written.isDone());
        channel.flush();

        assertTrue(written.isSuccess());
        assertEquals("bytes", read());
    }

    @Test
    void everyWriteOfABufferThatFailedFails() {
        var cause = new IOException("connection reset");
        var failing =
                new EmbeddedChannel(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void write(
                                    ChannelHandlerContext ctx, Object message, ChannelPromise p) {
                                ((ByteBuf) message).release();
                                p.setFailure(cause);
                            }
                        },
                        new WriteCoalescer());
        ChannelFuture first = failing.write(text("one"));
        ChannelFuture second = failing.write(text("two"));
        failing.flush();

        assertSame(cause, first.cause());
        assertSame(cause, second.cause());
    }

    @Test
    void whatWasWrittenBeforeACloseLeavesBeforeIt() {
        List<String> passed = new ArrayList<>();
        var recorder =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void write(
                            ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                        passed.add(((ByteBuf) message).toString(StandardCharsets.US_ASCII));
                        ctx.write(message, promise);
                    }

                    @Override
                    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
                        passed.add("close");
                        ctx.close(promise);
                    }
                };
        var closing = new EmbeddedChannel(recorder, new WriteCoalescer());
        closing.write(text("farewell"));
        closing.close();

        assertEquals(List.of("farewell", "close"), passed);
    }

    private static ByteBuf text(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
    }

    private String read() {
        ByteBuf buffer = channel.readOutbound();
        try {
            return buffer.toString(StandardCharsets.US_ASCII);
        } finally {
            buffer.release();
        }
    }
}
