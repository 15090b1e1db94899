package io.quorate.core.paxos;

import io.quorate.core.engine.Entry;

/**
 * The value that this node stores for a slot.
 *
 * @param round the last round in which it was accepted
 * @param ticket the write that makes the value durable
 */
record Held(Entry value, long round, long ticket) {

    Vote vote() {
        return new Vote(round, value.term());
    }
}
