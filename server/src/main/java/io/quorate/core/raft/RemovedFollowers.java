package io.quorate.core.raft;

import io.quorate.core.NodeId;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The removed members to which the leader still sends its log. A member that has not learned that
 * its removal is committed might campaign. So the leader keeps sending until the member learns
 * that, or until a time limit passes. Removed members count in no quorum.
 */
final class RemovedFollowers {

    /** For how many election timeouts a removed member still gets the log. */
    private static final int TIMEOUTS = 10;

    private record RemovedFollower(Progress progress, long index, long deadlineNanos) {}

    private final RaftState state;
    private final TreeMap<NodeId, RemovedFollower> removed = new TreeMap<>();

    RemovedFollowers(RaftState state) {
        this.state = state;
    }

    void begin(Progress progress) {
        long deadline = state.nowNanos() + TIMEOUTS * state.config.electionTimeoutNanos();
        var follower = new RemovedFollower(progress, state.memberships.index(), deadline);
        removed.put(progress.peer, follower);
    }

    void end(NodeId follower) {
        removed.remove(follower);
    }

    void clear() {
        removed.clear();
    }

    boolean isEmpty() {
        return removed.isEmpty();
    }

    Optional<Progress> find(NodeId node) {
        return Optional.ofNullable(removed.get(node)).map(RemovedFollower::progress);
    }

    /** The removed members that still need messages. */
    List<Progress> ongoing() {
        removed.values().removeIf(this::isOver);
        return removed.values().stream().map(RemovedFollower::progress).toList();
    }

    private boolean isOver(RemovedFollower follower) {
        Progress progress = follower.progress();
        boolean knows =
                progress.matchIndex() >= follower.index()
                        && progress.sentCommit() >= follower.index();
        return knows || state.nowNanos() - follower.deadlineNanos() >= 0;
    }
}
