package io.quorate.client.core;

/** Whether a request may have reached a server. */
public enum Sent {
    /** No byte of the request was given to a connection, so it cannot take effect. */
    NEVER,
    /** The request may have reached the server. */
    MAYBE
}
