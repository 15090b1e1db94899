package io.quorate.replica.digest;

import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.engine.PeerMessage;

/**
 * A member's report to the leader of its state digest at a log index. The index is 0 in a {@link
 * #comparisonRequest}.
 */
public record DigestMessage(long index, Result claim) implements PeerMessage {

    /**
     * Asks the leader to start a comparison of all members' digests. Like every message of this
     * type, the request carries a digest, but the leader ignores that digest.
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
