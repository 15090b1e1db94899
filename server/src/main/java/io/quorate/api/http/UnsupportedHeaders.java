package io.quorate.api.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.List;

/** Rejects headers that change a request's meaning in ways that {@link KeyApi} does not support. */
final class UnsupportedHeaders {

    private static final List<String> OF_ALL =
            List.of("If-Unmodified-Since", "X-HTTP-Method-Override");

    /**
     * Headers that are rejected on writes, because a value cannot be written in part (RFC 9110,
     * section 14.5). Reads accept these headers, because HTTP lets a server ignore a range and
     * return the whole value.
     */
    private static final List<String> OF_WRITES = List.of("Content-Range", "Range");

    private UnsupportedHeaders() {}

    static void refuse(HttpRequest request) {
        HttpHeaders headers = request.headers();
        refuseAny(headers, OF_ALL);
        if (request.method().equals(HttpMethod.GET)) {
            refuseAny(headers, List.of("If-Match"));
            return;
        }
        refuseAny(headers, OF_WRITES);
        for (String condition : List.of("If-Match", "If-None-Match")) {
            if (headers.getAll(condition).size() > 1)
                throw HttpRefusal.invalid("a request has only one " + condition);
        }
        requireOnly(headers, "Content-Encoding", "identity");
        requireOnly(headers, "Transfer-Encoding", "chunked");
    }

    private static void refuseAny(HttpHeaders headers, List<String> names) {
        for (String name : names) {
            if (headers.contains(name))
                throw HttpRefusal.invalid("this request cannot have the header " + name);
        }
    }

    private static void requireOnly(HttpHeaders headers, String name, String coding) {
        if (headers.getAll(name).stream().allMatch(coding::equalsIgnoreCase)) return;
        throw new HttpRefusal(
                HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                "a value is the body as it is, so " + name + " can only be " + coding);
    }
}
