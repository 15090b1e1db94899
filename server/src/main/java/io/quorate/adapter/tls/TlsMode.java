package io.quorate.adapter.tls;

/** What a port accepts, and how this node dials the same port of other members. */
public enum TlsMode {
    /** Only plain text. */
    OFF,
    /** Accepts TLS and plain text. Outgoing connections use TLS, unless the other end lacks it. */
    BOTH,
    /** Only TLS. */
    ONLY
}
