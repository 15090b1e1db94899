package io.quorate.wire;

import io.grpc.Metadata;

/**
 * The header with which a client says that it finds groups and leaders by itself. If a request
 * needs the leader and has this header, a follower refuses the request and names the leader.
 * Without the header, the follower forwards the request.
 */
public final class RedirectHeader {

    private static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-redirect", Metadata.ASCII_STRING_MARSHALLER);

    private RedirectHeader() {}

    public static void addTo(Metadata headers) {
        headers.put(KEY, "yes");
    }

    /** Whether a call has the header, with any value. */
    public static boolean isIn(Metadata headers) {
        return headers.containsKey(KEY);
    }
}
