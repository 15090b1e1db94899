package io.quorate.core.dynamo.api;

import io.quorate.core.BudgetShare;

/**
 * A ring's shares of its node's memory, in bytes. Beyond them it refuses requests.
 *
 * @param unsynced for edits that wait for the journal or the store
 * @param requests for the rows of open requests
 * @param inbox for messages that wait for a turn; further ones are dropped
 */
public record RingMemory(BudgetShare unsynced, BudgetShare requests, BudgetShare inbox) {

    /** For a ring outside a node. */
    public static RingMemory defaults() {
        return new RingMemory(
                BudgetShare.of(32L << 20), BudgetShare.of(48L << 20), BudgetShare.of(32L << 20));
    }

    /** For another ring of the same node. */
    public RingMemory another() {
        return new RingMemory(unsynced.newShare(), requests.newShare(), inbox.newShare());
    }

    /** The ring's machine has taken its last step. */
    public void release() {
        unsynced.hold(0);
        requests.hold(0);
        inbox.hold(0);
    }
}
