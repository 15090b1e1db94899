package io.quorate.client;

/**
 * How many keys a range holds, capped at the query's limit. {@code more} says whether the range
 * holds more keys than that.
 */
public record CountResult(Header header, long count, boolean more) implements CallResult {}
