package io.quorate.core.raft;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Sends the log to removed members until they know that their removal is committed. So they learn
 * that they must not campaign. They count in no quorum. If one does not respond, this stops after a
 * while.
 */
final class Farewells {

    /** For how many election timeouts a removed member still gets the log. */
    private static final int TIMEOUTS = 10;

    private record Leaver(Progress progress, long index, long deadlineNanos) {}

    private final RaftState state;
    private final TreeMap<NodeId, Leaver> leavers = new TreeMap<>();

    Farewells(RaftState state) {
        this.state = state;
    }

    /** The membership in force has removed this follower. */
    void begin(Progress progress) {
        long deadline = state.nowNanos() + TIMEOUTS * state.config.electionTimeoutNanos();
        var leaver = new Leaver(progress, state.memberships.index(), deadline);
        leavers.put(progress.peer, leaver);
    }

    void end(NodeId leaver) {
        leavers.remove(leaver);
    }

    void clear() {
        leavers.clear();
    }

    boolean isEmpty() {
        return leavers.isEmpty();
    }

    Optional<Progress> find(NodeId node) {
        return Optional.ofNullable(leavers.get(node)).map(Leaver::progress);
    }

    /** The removed members that still need messages. */
    List<Progress> ongoing() {
        var ongoing = new ArrayList<Progress>(leavers.size());
        leavers.values().removeIf(this::isOver);
        for (Leaver leaver : leavers.values()) ongoing.add(leaver.progress());
        return ongoing;
    }

    private boolean isOver(Leaver leaver) {
        Progress progress = leaver.progress();
        boolean knows =
                progress.matchIndex() >= leaver.index() && progress.sentCommit() >= leaver.index();
        return knows || state.nowNanos() - leaver.deadlineNanos() >= 0;
    }
}
