package io.quorate.core.engine;

import io.quorate.core.NodeId;

/**
 * A heartbeat that only confirms a leader's reads ({@link ReadRounds}). It changes nothing at the
 * follower. So a node can answer the checks of all its groups as it reads them, without running a
 * replica, and one frame in each direction confirms the reads of many groups.
 *
 * <p>A follower answers only if it still follows the sender in that term. It has then voted in no
 * later term, which is all that ReadIndex needs to know. Otherwise the leader's next heartbeat
 * repeats the round. A check extends no lease, and resets no timer.
 */
public sealed interface LeadershipCheck extends PeerMessage {

    /** The leader's term or ballot round. */
    long term();

    /** The number of the read round. */
    long round();

    @Override
    default int bytes() {
        return 32;
    }

    record Request(long term, long round) implements LeadershipCheck {

        public boolean isConfirmedBy(EngineView receiver, NodeId sender) {
            return receiver.round() == term && receiver.leader().filter(sender::equals).isPresent();
        }
    }

    record Response(long term, long round) implements LeadershipCheck {

        /** A later round confirms the earlier ones of its term too. */
        @Override
        public boolean replaces(PeerMessage earlier) {
            return earlier instanceof Response before
                    && term == before.term
                    && round >= before.round;
        }
    }
}
