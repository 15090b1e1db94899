package io.quorate.replica.digest;

import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.engine.PeerMessage;

/**
 * A member's digest report to the leader on its state.
 *
 * @param index the entry after which the report describes the state; 0 in a {@link
 *     #comparisonRequest}
 */
public record DigestMessage(long index, Result claim) implements PeerMessage {

    /**
     * Requests a comparison from the leader. Its digest belongs to no entry, and counts in no
     * comparison.
     */
    static DigestMessage comparisonRequest(Result claim) {
        return new DigestMessage(0, claim);
    }

    boolean isComparisonRequest() {
        return index == 0;
    }

    @Override
    public int bytes() {
        return 64;
    }
}
