package io.quorate.client;

/**
 * The history is compacted.
 *
 * @param compactedRevision the first revision that can be read
 */
public record CompactResult(Header header, long compactedRevision) implements CallResult {}
