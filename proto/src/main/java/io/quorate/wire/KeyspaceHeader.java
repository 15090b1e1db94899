package io.quorate.wire;

import io.grpc.Metadata;

/** The header that selects a keyspace for a call whose requests name none, also in etcd's API. */
public final class KeyspaceHeader {

    /** The header's key. Its value is the keyspace's name. */
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-keyspace", Metadata.ASCII_STRING_MARSHALLER);

    private KeyspaceHeader() {}
}
