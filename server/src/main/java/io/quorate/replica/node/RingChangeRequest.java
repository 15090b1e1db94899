package io.quorate.replica.node;

import io.quorate.core.causal.RingChange;
import io.quorate.core.engine.PeerMessage;

/** Asks the leader of group 1 to change a ring. It is sent under that ring's group id. */
public record RingChangeRequest(RingChange change) implements PeerMessage {

    @Override
    public int bytes() {
        return 16;
    }
}
