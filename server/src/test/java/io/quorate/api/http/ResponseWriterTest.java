package io.quorate.api.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.call.memory.CallMemory;

import org.junit.jupiter.api.Test;

final class ResponseWriterTest {

    @Test
    void aBodyCountsInTheBudgetOfResponses() {
        CallMemory memory = CallMemory.of(64 << 20, 64 << 20);
        var response = new ResponseWriter(memory.buffers());

        response.text("x".repeat(1 << 20));

        assertTrue(memory.buffers().pinnedDirectMemory() >= 1 << 20);
        response.release();
    }

    @Test
    void anAbortedResponseClosesItsConnectionWithoutALastChunk() {
        var connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        ChannelHandlerContext context = connection.pipeline().firstContext();
        var chunked = new ResponseWriter.Framing(true, true, true);
        var response = new ResponseWriter(context.alloc());
        response.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
        response.text("[1,").stream();
        var _ = response.send(context, false, chunked);
        assertTrue(connection.releaseOutbound(), "the first part is sent");

        response.abort();
        var _ = response.send(context, true, chunked);

        assertFalse(connection.releaseOutbound(), "nothing more is sent");
        assertFalse(connection.isOpen());
    }
}
