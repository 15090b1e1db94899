package io.quorate.core.engine;

import io.quorate.core.NodeId;

/**
 * A heartbeat that only confirms a leader's reads ({@link ReadRounds}). It changes nothing at the
 * follower. So a node answers the checks of all its groups as it reads them, without running a
 * replica, and one frame in each direction confirms the reads of many groups.
 *
 * <p>A follower answers if the leader's term is still its own. It has then voted in no later term,
 * which is all that ReadIndex needs to know. A check extends no lease, and resets no timer.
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

        /** Whether an engine may confirm the sender. One that has lost promises cannot know. */
        public boolean isConfirmedBy(EngineView receiver, NodeId sender) {
            return receiver.round() == term
                    && receiver.leader().filter(sender::equals).isPresent()
                    && !receiver.isMending();
        }
    }

    record Response(long term, long round) implements LeadershipCheck {}
}
