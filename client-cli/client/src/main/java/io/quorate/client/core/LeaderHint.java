package io.quorate.client.core;

/**
 * Which member leads, as the server last reported it: its id, and the host:port of its client
 * listener. Each is empty if unknown.
 */
public record LeaderHint(String node, String address) {

    /** The leader is unknown. */
    public static final LeaderHint NONE = new LeaderHint("", "");
}
