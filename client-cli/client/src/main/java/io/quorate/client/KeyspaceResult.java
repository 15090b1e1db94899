package io.quorate.client;

/** A response that describes a keyspace. After a deletion, it shows the keyspace as it was. */
public record KeyspaceResult(Header header, Keyspace keyspace) implements CallResult {}
