package io.quorate.call.memory;

/**
 * The memory that clients' calls take at a moment. It is 0 when all calls are over.
 *
 * @param open the number of open calls
 * @param requestBytes the bytes of requests that have arrived and are not done
 * @param responseBytes the bytes of responses in flight
 * @param views the number of open views of the state
 */
public record CallMemoryStats(int open, long requestBytes, long responseBytes, int views) {}
