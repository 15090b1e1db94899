package io.quorate.wire;

import io.grpc.Metadata;

/** The header that names a call's target group. Without it, the call goes to group 1. */
public final class GroupHeader {

    /** The header's key. Its value is the group's number in decimal digits. */
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-group", Metadata.ASCII_STRING_MARSHALLER);

    /** The header value that asks for routing by keyspace, even for a call with a session token. */
    public static final String AUTO = "auto";

    private GroupHeader() {}

    /** Names the group in the headers of a call. */
    public static void addTo(Metadata headers, int group) {
        if (group != 1) headers.put(KEY, Integer.toString(group));
    }

    /**
     * Names the group even if it is group 1. A member then never routes the call by its keyspace's
     * name, which may have passed to another keyspace.
     */
    public static void pin(Metadata headers, int group) {
        headers.discardAll(KEY);
        headers.put(KEY, Integer.toString(group));
    }
}
