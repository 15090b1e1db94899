package io.quorate.adapter.tls;

/** What a connection carries, in plain text or inside TLS. */
public enum Protocol {
    HTTP_1("http/1.1"),
    HTTP_2("h2"),

    /**
     * HTTP/2 from a client that also offered HTTP/1.1, such as curl or a proxy. The connection may
     * carry ordinary HTTP requests as well as gRPC.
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
