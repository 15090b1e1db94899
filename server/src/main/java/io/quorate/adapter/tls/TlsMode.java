package io.quorate.adapter.tls;

/** What a port accepts, and how this node dials the same port of other members. */
public enum TlsMode {
    /** Only plain text. */
    OFF,
    /** Accepts both. Outgoing connections use TLS, or plain text if the other end has no TLS. */
    BOTH,
    /** Only TLS. */
    ONLY
}
