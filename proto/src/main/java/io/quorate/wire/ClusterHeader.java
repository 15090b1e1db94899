package io.quorate.wire;

import io.grpc.Metadata;

import java.util.HexFormat;

/** The gRPC header in which a call names the cluster that it is meant for. */
public final class ClusterHeader {

    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-cluster", Metadata.ASCII_STRING_MARSHALLER);

    private ClusterHeader() {}

    /** The header's value for a cluster id: 16 hexadecimal digits in lower case. */
    public static String text(long clusterId) {
        return HexFormat.of().toHexDigits(clusterId);
    }
}
