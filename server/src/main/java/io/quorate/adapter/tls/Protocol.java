package io.quorate.adapter.tls;

/** What a connection carries, in plain text or inside TLS. */
public enum Protocol {
    HTTP_1("http/1.1"),
    HTTP_2("h2"),

    /**
     * HTTP/2 of a client that has offered HTTP/1.1 too, such as curl or a proxy. It may carry the
     * HTTP routes beside gRPC.
     */
    MIXED_HTTP_2("h2");

    private final String alpn;

    Protocol(String alpn) {
        this.alpn = alpn;
    }

    /** The protocol's ALPN identifier (RFC 7301). */
    String alpn() {
        return alpn;
    }
}
