package io.quorate.api.forward;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;

import java.util.Optional;

/**
 * A response header that tells a forwarding member the size of a large unary response. The member
 * then delays reading the response from the replica until its memory budget has room.
 */
public final class LargeResponseHeader {

    /**
     * Responses up to this size get no size header. The size equals gRPC's largest flow-control
     * window. So such a response may arrive in full before the forwarding member asks for it, and
     * delaying the read would save no memory.
     */
    private static final int UNANNOUNCED_BYTES_MAX = 8 << 20;

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-response-bytes", Metadata.ASCII_STRING_MARSHALLER);

    private LargeResponseHeader() {}

    /** The headers to send before a response. They are empty unless it is large. */
    public static Metadata of(MessageLite response) {
        var headers = new Metadata();
        int bytes = response.getSerializedSize();
        if (bytes > UNANNOUNCED_BYTES_MAX) headers.put(KEY, Integer.toString(bytes));
        return headers;
    }

    static Optional<Integer> bytes(Metadata headers) {
        return Optional.ofNullable(headers.get(KEY)).map(Integer::valueOf);
    }
}
