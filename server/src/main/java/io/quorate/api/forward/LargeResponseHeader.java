package io.quorate.api.forward;

import com.google.protobuf.MessageLite;

import io.grpc.Metadata;

import java.util.Optional;

/**
 * A response header that announces the size of a large unary response. A member that has forwarded
 * the call uses it to delay reading the response, until the member's limit on memory for responses
 * leaves enough room.
 */
public final class LargeResponseHeader {

    /**
     * Responses up to this size get no header that announces their size. The header lets a
     * forwarding member save memory by delaying its read of a response. That saves nothing for a
     * response that fits in gRPC's largest flow-control window, which has this size, because such a
     * response can arrive in full before the member asks for it.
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
