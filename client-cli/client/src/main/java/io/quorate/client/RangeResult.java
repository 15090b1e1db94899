package io.quorate.client;

import java.util.List;

/** All results of a range read. {@code more} says whether the query's limit cut off keys. */
public record RangeResult(Header header, List<KeyValue> kvs, boolean more) implements CallResult {}
