package io.quorate.core.dynamo.api;

import io.quorate.core.BudgetShare;

/**
 * A ring's shares of its node's memory, in bytes. The ring refuses requests beyond them.
 *
 * @param unsynced for edits that wait for the WAL or the store
 * @param requests for the rows of open requests
 * @param inbox for messages queued for the event loop; further ones are dropped
 */
public record RingMemory(BudgetShare unsynced, BudgetShare requests, BudgetShare inbox) {

    /** Creates the memory quotas of another quorum keyspace, within the same node-wide budgets. */
    public RingMemory another() {
        return new RingMemory(unsynced.newShare(), requests.newShare(), inbox.newShare());
    }

    /** Returns all memory to the node. Call it after the replica's state machine has stopped. */
    public void release() {
        unsynced.hold(0);
        requests.hold(0);
        inbox.hold(0);
    }
}
