package io.quorate.replica.api;

import io.quorate.core.engine.PeerMessage;
import io.quorate.core.state.mvcc.KeySpan;

/**
 * Tells a leader that a linearizable read waits for locks on some keys. The leader then delays new
 * locks on them until the present ones are gone, so the read gets its turn. Safety does not rest on
 * it.
 */
public record ReadBarrier(KeySpan keys) implements PeerMessage {

    @Override
    public int bytes() {
        return 16 + keys.from().size() + keys.to().size();
    }
}
