package io.quorate.core.swim;

/** How a message travels. Both ways may lose it. */
public enum Way {
    /** By itself. That is cheap and waits behind nothing, but some networks do not allow it. */
    DATAGRAM,
    /** On the connection that carries all other messages to the member. */
    LINK
}
