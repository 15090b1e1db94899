package io.quorate.core.engine;

/** A message between engines of the same kind. Each kind has its own sealed set of messages. */
public interface PeerMessage {

    /** The message's approximate size on the wire, which is used to limit send queues. */
    int bytes();

    /**
     * Whether this message makes an earlier one unnecessary. The earlier one is then dropped, so
     * that messages do not pile up while they wait for a stalled disk.
     */
    default boolean replaces(PeerMessage earlier) {
        return false;
    }
}
