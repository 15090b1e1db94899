package io.quorate.core.paxos;

import io.quorate.core.engine.Entry;

/**
 * A value on this node.
 *
 * @param round the last round in which it was accepted
 * @param ticket the write after which a crash leaves the value
 */
record Held(Entry value, long round, long ticket) {

    Vote vote() {
        return new Vote(round, value.term());
    }
}
