package io.quorate.core.dynamo;

import io.quorate.core.Share;

/**
 * A ring's shares of its node's memory, in bytes. Beyond them it refuses requests.
 *
 * @param unkept for edits that wait for the journal or the store
 * @param held for the rows of open requests
 * @param letters for messages that wait for a turn; further ones are dropped
 */
public record RingMemory(Share unkept, Share held, Share letters) {

    /** For a ring outside a node. */
    public static RingMemory defaults() {
        return new RingMemory(Share.of(32L << 20), Share.of(48L << 20), Share.of(32L << 20));
    }

    /** For another ring of the same node. */
    public RingMemory another() {
        return new RingMemory(unkept.another(), held.another(), letters.another());
    }

    /** The ring's machine has taken its last step. */
    public void giveBack() {
        unkept.hold(0);
        held.hold(0);
        letters.hold(0);
    }
}
