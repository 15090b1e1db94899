package io.quorate.adapter.tls;

/** Why a port closed a connection before its handshake completed. */
public enum HandshakeFailure {
    /** The other end speaks plain text, and the port takes only TLS. */
    PLAIN_TEXT,
    /** The other end speaks TLS, and the port takes only plain text. */
    TLS_OFF,
    /** One end has refused the other's certificate or parameters, or has hung up. */
    REFUSED,
    TIMEOUT,
    /** The connection was evicted to free a slot or memory for others. */
    EVICTED
}
