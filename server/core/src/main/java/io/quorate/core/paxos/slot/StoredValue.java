package io.quorate.core.paxos.slot;

import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.synod.Vote;

/**
 * The value that this node stores for a slot, and the last round in which it was accepted. {@code
 * ticket} is the sequence number of the journal write that makes the value durable.
 */
public record StoredValue(Entry value, long round, long ticket) {

    Vote vote() {
        return new Vote(round, value.term());
    }
}
