package io.quorate.client;

/** A keyspace. The result of a deletion describes the keyspace before it. */
public record KeyspaceResult(Header header, Keyspace keyspace) implements CallResult {}
