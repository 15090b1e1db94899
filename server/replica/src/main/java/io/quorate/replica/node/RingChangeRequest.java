package io.quorate.replica.node;

import io.quorate.core.causal.RingChange;
import io.quorate.core.engine.PeerMessage;

/**
 * Asks the leader of group 1, to change a quorum keyspace's replica set. The message's group id
 * names the keyspace.
 */
public record RingChangeRequest(RingChange change) implements PeerMessage {

    @Override
    public int bytes() {
        return 16;
    }
}
