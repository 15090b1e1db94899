package io.quorate.core.swim;

/** The transport of a message: UDP or the peer connection. Both may lose it. */
public enum SwimTransport {
    /** UDP, which is cheap and has no head-of-line blocking, but which some networks block. */
    DATAGRAM,
    /** The peer connection, which carries all other messages to the member. */
    LINK
}
