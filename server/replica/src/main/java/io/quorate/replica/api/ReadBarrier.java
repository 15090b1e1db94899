package io.quorate.replica.api;

import io.quorate.core.engine.PeerMessage;
import io.quorate.core.state.mvcc.KeySpan;

/**
 * Tells the leader that a linearizable read is blocked by locks on these keys. The leader delays
 * new locks on them until the current ones are released, so that the read does not starve. Safety
 * does not depend on this message.
 */
public record ReadBarrier(KeySpan keys) implements PeerMessage {

    @Override
    public int bytes() {
        return 16 + keys.from().size() + keys.to().size();
    }
}
