package io.quorate.core.swim;

/** The transport of a message: UDP or the peer connection. Both may lose it. */
public enum SwimTransport {
    /**
     * As a UDP datagram. That is cheap and waits behind nothing, but some networks do not allow it.
     */
    DATAGRAM,
    /** On the connection that carries all other messages to the member. */
    LINK
}
