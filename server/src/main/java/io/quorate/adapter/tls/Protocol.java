package io.quorate.adapter.tls;

/** What a connection carries, in plain text or inside TLS. */
public enum Protocol {
    HTTP_1("http/1.1"),
    HTTP_2("h2");

    private final String alpn;

    Protocol(String alpn) {
        this.alpn = alpn;
    }

    /** Its name in a handshake (RFC 7301). */
    String alpn() {
        return alpn;
    }
}
