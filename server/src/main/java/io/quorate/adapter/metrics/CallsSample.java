package io.quorate.adapter.metrics;

/**
 * The memory that clients' calls take at a moment: the open calls, the bytes of unfinished requests
 * and of responses in flight, and the open views (read snapshots of the store).
 */
public record CallsSample(int open, long requestBytes, long responseBytes, int views) {}
