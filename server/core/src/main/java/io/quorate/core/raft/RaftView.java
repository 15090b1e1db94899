package io.quorate.core.raft;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.OpenSlots;

import java.util.Collections;
import java.util.Optional;

/** A Raft server's role, term and indexes, in the form that Raft and Paxos share. */
record RaftView(RaftState state, Reads reads) implements EngineView {

    @Override
    public EngineStatus.Role role() {
        return state.publicRole();
    }

    @Override
    public long round() {
        return state.currentTerm();
    }

    @Override
    public Optional<NodeId> leader() {
        return state.leader();
    }

    @Override
    public long commitIndex() {
        return state.commitIndex();
    }

    @Override
    public long lastIndex() {
        return state.log.lastIndex();
    }

    @Override
    public LogTail tail() {
        long from = Math.max(commitIndex() + 1, state.log.firstIndex());
        return new LogTail(
                EngineKind.RAFT,
                state.log.slice(from, lastIndex()).entries().stream()
                        .map(entry -> new LogTail.Accepted(entry, entry.term()))
                        .toList());
    }

    @Override
    public Members members() {
        return state.members();
    }

    @Override
    public boolean awaitsReadRound(long round) {
        return reads.rounds.awaits(round);
    }

    /** A copy of the engine's status, which on a leader includes the followers' progress. */
    EngineStatus copy(Replication replication) {
        return new EngineStatus(
                state.publicRole(),
                state.currentTerm(),
                state.leader(),
                state.commitIndex(),
                state.log.lastIndex(),
                state.log.last().term(),
                state.isLeader() ? replication.matchIndexes() : Collections.emptySortedMap(),
                state.members(),
                state.memberships.index(),
                OpenSlots.NONE);
    }

    @Override
    public boolean leads() {
        return state.isLeader();
    }
}
