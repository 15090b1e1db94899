package io.quorate.client;

/**
 * The result of a compaction.
 *
 * @param compactedRevision the oldest revision that can still be read
 */
public record CompactResult(Header header, long compactedRevision) implements CallResult {}
