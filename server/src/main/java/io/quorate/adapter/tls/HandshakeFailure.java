package io.quorate.adapter.tls;

/** Why a port has closed a connection before it carried anything. */
public enum HandshakeFailure {
    /** The other end speaks plain text, and the port takes only TLS. */
    PLAIN_TEXT,
    /** The other end speaks TLS, and the port takes only plain text. */
    TLS_OFF,
    /** One end has refused the other's certificate or parameters, or has hung up. */
    REFUSED,
    /** The handshake has not ended in time. */
    TIMEOUT,
    /** The port needed the place or the memory. */
    EVICTED
}
