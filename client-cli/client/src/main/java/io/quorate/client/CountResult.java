package io.quorate.client;

/**
 * How many keys a range holds.
 *
 * @param count the number of keys, capped at the query's limit
 * @param more whether the range holds more keys than the limit
 */
public record CountResult(Header header, long count, boolean more) implements CallResult {}
