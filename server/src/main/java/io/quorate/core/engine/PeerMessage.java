package io.quorate.core.engine;

/** A message between engines of the same kind. Each kind has its own sealed set of messages. */
public interface PeerMessage {

    /** About how many bytes it takes on the wire. Queues of unsent messages are limited by this. */
    int bytes();

    /**
     * Whether a receiver of this message does not need an earlier one. So messages that wait for a
     * disk do not pile up, however long the disk stalls.
     */
    default boolean replaces(PeerMessage earlier) {
        return false;
    }
}
