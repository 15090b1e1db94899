package io.quorate.replica.digest;

import io.quorate.core.command.DigestReport.Said;
import io.quorate.core.engine.PeerMessage;

/**
 * A member's digest report to the leader on its state.
 *
 * @param index the entry after which the report describes the state; 0 in a {@link #wish}
 */
public record DigestMessage(long index, Said said) implements PeerMessage {

    /** Requests a comparison from the leader. Its digest belongs to no entry, and counts in no comparison. */
    static DigestMessage wish(Said said) {
        return new DigestMessage(0, said);
    }

    boolean isWish() {
        return index == 0;
    }

    @Override
    public int bytes() {
        return 64;
    }
}
