package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.Status;

import io.grpc.Metadata;
import io.netty.handler.codec.http.HttpRequest;
import io.quorate.api.LocalClient;
import io.quorate.wire.AuthorizationHeader;

import java.util.Optional;

/** Translates HTTP requests into gRPC calls, and their results back. May run on any thread. */
interface HttpApi {

    record Call<Q, A extends Message>(LocalClient.Request<Q, A> request, Responder<A> responder) {}

    /**
     * Writes a gRPC call's results as the HTTP response. If the call fails, {@code fail} writes the
     * last part of the HTTP response.
     */
    interface Responder<A> {

        /**
         * The largest gRPC response that is converted to an HTTP body in one piece. Converting
         * takes three times the response's size in memory, so a larger response must be written in
         * parts.
         */
        int WHOLE_BYTES_MAX = 16 << 20;

        /** Writes a response, or its next part. */
        void respond(A response, ResponseWriter out);

        void fail(Status status, ResponseWriter out);

        /** Whether this responder can write a response of any size, in parts. */
        default boolean writesParts() {
            return false;
        }

        /** Whether {@code respond} must be called again to write the rest of the last response. */
        default boolean hasMoreParts() {
            return false;
        }
    }

    /**
     * Reads an HTTP header, to be copied into gRPC metadata. Throws unless the value is printable
     * ASCII.
     *
     * <p>A very long value is truncated to fit into the metadata. It is cut to one byte more than
     * the longest valid authorization header. So an oversized credential stays oversized, and
     * authentication refuses and logs it.
     */
    static Optional<String> header(HttpRequest request, String name) {
        return Optional.ofNullable(request.headers().get(name)).map(value -> checked(name, value));
    }

    private static String checked(String name, String value) {
        if (!value.chars().allMatch(character -> character >= ' ' && character <= '~'))
            throw HttpRefusal.invalid("the header " + name + " is not printable ASCII");
        return value.substring(0, Math.min(value.length(), AuthorizationHeader.TEXT_BYTES_MAX + 1));
    }

    /** New gRPC metadata with the HTTP request's authorization header, if it has one. */
    static Metadata withCredential(HttpRequest request) {
        var headers = new Metadata();
        header(request, "authorization")
                .ifPresent(value -> headers.put(AuthorizationHeader.KEY, value));
        return headers;
    }

    int bodyBytesMax();

    /**
     * Translates an HTTP request into a gRPC call. Throws {@code HttpRefusal} if the request is
     * invalid.
     */
    Call<?, ?> translate(HttpRequest request, ByteString body);

    /** Writes the error response for an HTTP request that was refused before any gRPC call. */
    void refuse(HttpRefusal why, ResponseWriter out);
}
