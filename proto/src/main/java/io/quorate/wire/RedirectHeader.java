package io.quorate.wire;

import io.grpc.Metadata;

/**
 * The header with which a client says that it finds groups and leaders by itself. A follower then
 * refuses requests that only the leader takes, and names the leader. Without the header, it
 * forwards them.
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
