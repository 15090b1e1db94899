package io.quorate.adapter.tls;

/** What a port accepts, and how this node dials the same port of other members. */
public enum TlsMode {
    /** Plain text. */
    OFF,
    /** TLS and plain text. The node dials TLS, and plain text if the other end knows no TLS. */
    BOTH,
    /** TLS. */
    ONLY
}
