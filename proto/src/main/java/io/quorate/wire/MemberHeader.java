package io.quorate.wire;

import io.grpc.Metadata;

/** The header that names the member which a call is for. Any other member forwards the call. */
public final class MemberHeader {

    /** The header's key. Its value is the member's id. */
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("quorate-member", Metadata.ASCII_STRING_MARSHALLER);

    private MemberHeader() {}
}
