package io.quorate.client;

/** The result of a compaction. {@code compactedRevision} is the oldest still readable revision. */
public record CompactResult(Header header, long compactedRevision) implements CallResult {}
