package io.quorate.client;

/** The result of a put. The value was stored at the header's revision. */
public record PutResult(Header header) implements CallResult {}
