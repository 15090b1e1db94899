package io.quorate.client.core;

/** The kind of a call, which decides where the client sends it and when it retries. */
public enum CallKind {
    /** A write. It goes to the leader, and is never retried once it may have been sent. */
    WRITE,
    /**
     * A write that takes effect once however often it is sent, or that does no harm if repeated. It
     * goes to the leader, and the client repeats it until it is answered.
     */
    WRITE_ONCE,
    /** As {@link #WRITE_ONCE}, but a long poll: the server may hold it until an event occurs. */
    WAIT,
    /** A linearizable read. Any member can serve it, but the leader needs the fewest steps. */
    LINEARIZABLE_READ,
    /** A read of a member's own data. It goes to the configured endpoints, in their order. */
    LOCAL_READ,
    /** As {@link #LOCAL_READ}, but the member may need some seconds before it answers. */
    SLOW_LOCAL_READ,
    /** A request to one given endpoint. The client does not repeat it. */
    ASK_ONE
}
