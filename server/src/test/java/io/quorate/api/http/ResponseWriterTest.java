package io.quorate.api.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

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
}
