package io.quorate.core.raft;

import io.quorate.core.NodeId;

import java.util.TreeMap;

/**
 * Decides whether learners keep up with the log (thesis 4.2.1): "The replication of entries to the
 * new server is split into rounds. Each round replicates all the log entries present in the
 * leader's log at the start of the round". A learner has caught up if its last round took less than
 * an election timeout, and its current one has not taken longer. As a voter it would then not delay
 * the others for longer than an election does. The number of rounds is unlimited, because a change
 * that waits for a slow learner blocks nothing, and can be taken back.
 */
final class LearnerCatchUp {

    private record Round(long target, long beganAtNanos, boolean lastWasShort) {}

    private final RaftState state;
    private final TreeMap<NodeId, Round> rounds = new TreeMap<>();

    LearnerCatchUp(RaftState state) {
        this.state = state;
    }

    /** Forgets all learners' progress, when a leadership or a membership change begins. */
    void begin() {
        rounds.clear();
    }

    /** Whether this learner has caught up. Call at least once a heartbeat while that matters. */
    boolean isCaughtUp(Progress learner) {
        Round round = rounds.get(learner.peer);
        long now = state.nowNanos();
        if (round == null) {
            rounds.put(learner.peer, new Round(state.log.lastIndex(), now, false));
            return false;
        }
        boolean isShort = now - round.beganAtNanos() <= state.config.electionTimeoutNanos();
        if (learner.matchIndex() >= round.target()) {
            rounds.put(learner.peer, new Round(state.log.lastIndex(), now, isShort));
            return isShort;
        }
        return round.lastWasShort() && isShort;
    }
}
