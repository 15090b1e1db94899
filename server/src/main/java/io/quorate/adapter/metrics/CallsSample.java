package io.quorate.adapter.metrics;

/**
 * The memory that clients' calls take at a moment.
 *
 * @param open the number of open calls
 * @param requestBytes the bytes of requests that have arrived and are not done
 * @param responseBytes the bytes of responses in flight
 * @param views the number of open views (read snapshots of the store)
 */
public record CallsSample(int open, long requestBytes, long responseBytes, int views) {}
