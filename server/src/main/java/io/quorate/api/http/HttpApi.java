package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.Status;

import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpRequest;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An API over HTTP, as a translation to gRPC and back. It may run on any thread. */
interface HttpApi {

    /** One request as a gRPC call. */
    record Call(
            MethodDescriptor<?, ?> method,
            List<? extends Message> requests,
            Map<String, String> metadata,
            Responder responder) {}

    /** Writes what a call returns. A failure ends the response. */
    interface Responder {

        void respond(InputStream message, ResponseWriter out) throws IOException;

        void fail(Status status, ResponseWriter out) throws IOException;

        /** The incremental translator for responses too large to hold whole, if there is one. */
        default Optional<RangeParts> parts() {
            return Optional.empty();
        }
    }

    /** Adds a header of the request to the metadata of its call, if it is there. */
    static void copy(HttpRequest request, String header, Map<String, String> metadata, String key) {
        String value = request.headers().get(header);
        if (value == null) return;
        if (value.length() > 2_048 || !value.chars().allMatch(its -> its >= ' ' && its <= '~'))
            throw HttpRefusal.invalid("the header " + header + " is no short ASCII text");
        metadata.put(key, value);
    }

    int bodyBytesMax();

    /**
     * @throws HttpRefusal if the request is invalid
     */
    Call translate(HttpRequest request, ByteString body);

    /** Writes the response to a request that has not become a call. */
    void refuse(HttpRefusal why, ResponseWriter out) throws IOException;
}
