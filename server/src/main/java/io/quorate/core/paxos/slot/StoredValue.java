package io.quorate.core.paxos.slot;

import io.quorate.core.engine.Entry;
import io.quorate.core.paxos.synod.Vote;

/**
 * The value that this node stores for a slot, the last round in which it was accepted, and the
 * ticket of the write that makes it durable.
 */
public record StoredValue(Entry value, long round, long ticket) {

    Vote vote() {
        return new Vote(round, value.term());
    }
}
