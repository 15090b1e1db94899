package io.quorate.api.forward;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;

import java.util.Optional;

/**
 * A response header that announces the size of a large unary response. When a member forwards a
 * call to another member, this header tells the forwarding member how much memory the response will
 * need. The forwarding member delays reading the response until that much memory is free.
 */
public final class LargeResponseHeader {

    /**
     * Responses up to this size get no size header, because the forwarding member would save no
     * memory by waiting to read them. They fit in gRPC's largest flow-control window, so they can
     * arrive in full before that member asks for them.
     */
    private static final int UNANNOUNCED_BYTES_MAX = 8 << 20;

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-response-bytes", Metadata.ASCII_STRING_MARSHALLER);

    private LargeResponseHeader() {}

    /** Returns the size header for a large response, and no headers for any other response. */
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
