package io.quorate.replica.digest;

import io.quorate.core.command.DigestReport.Said;
import io.quorate.core.engine.PeerMessage;

/**
 * A member's report to the leader on its state.
 *
 * @param index the entry after which the report describes the state
 */
public record DigestMessage(long index, Said said) implements PeerMessage {

    @Override
    public int bytes() {
        return 64;
    }
}
