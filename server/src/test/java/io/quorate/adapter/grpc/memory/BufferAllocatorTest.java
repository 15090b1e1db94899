package io.quorate.adapter.grpc.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;

import org.junit.jupiter.api.Test;

final class BufferAllocatorTest {

    private final BufferAllocator buffers = new BufferAllocator();

    @Test
    void headersTakeNothingFromThePoolAndCanGrow() {
        ByteBuf ofFrame = buffers.buffer(Http2CodecUtil.HEADERS_FRAME_HEADER_LENGTH);
        ByteBuf ofCall = buffers.buffer().writeZero(8 << 10);

        assertEquals(0, buffers.pinnedDirectMemory());
        assertEquals(0, buffers.pinnedHeapMemory());
        assertTrue(ofFrame.release() && ofCall.release());
    }

    @Test
    void theSmallestMessageCountsForTheResponseBudget() {
        ByteBuf message = buffers.buffer(5, 5);

        assertTrue(buffers.pinnedDirectMemory() > 0);
        assertTrue(message.release());
    }
}
