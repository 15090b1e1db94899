package io.quorate.call.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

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
    void smallMessagesBeyondTheAllowanceCountForTheResponseBudget() {
        List<ByteBuf> waiting =
                Stream.generate(() -> buffers.buffer(5, 5))
                        .limit(BufferAllocator.HEAP_MESSAGES_MAX)
                        .toList();
        assertEquals(0, buffers.pinnedDirectMemory());

        ByteBuf more = buffers.buffer(5, 5);

        assertTrue(buffers.pinnedDirectMemory() > 0);
        assertTrue(more.release());
        waiting.forEach(ByteBuf::release);
        assertFalse(buffers.buffer(5, 5).isDirect());
    }

    @Test
    void aLargerMessageAlwaysCounts() {
        int bytes = ResponseBudget.SMALL_BYTES_MAX + 1;
        ByteBuf message = buffers.buffer(bytes, bytes);

        assertTrue(buffers.pinnedDirectMemory() >= bytes);
        assertTrue(message.release());
    }
}
