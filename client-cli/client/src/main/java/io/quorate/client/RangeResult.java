package io.quorate.client;

import java.util.List;

/**
 * All results of a range read.
 *
 * @param more whether the query's limit cut off further keys
 */
public record RangeResult(Header header, List<KeyValue> kvs, boolean more) implements CallResult {}
