package io.quorate.core.paxos;

import io.quorate.core.NodeId;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.Members;
import io.quorate.core.paxos.synod.NoOpFiller;
import io.quorate.core.vote.Quorums;

import java.util.Collections;
import java.util.Optional;

/** A Paxos node's role, round and indexes, in the form that Raft and Paxos share. */
final class PaxosView implements EngineView {

    private final Roles roles;
    private final Proposer proposer;

    private EngineStatus.Role reportedRole;
    private Optional<NodeId> reportedLeader = Optional.empty();

    PaxosView(Roles roles, Proposer proposer) {
        this.roles = roles;
        this.proposer = proposer;
        reportedRole = role();
    }

    @Override
    public EngineStatus.Role role() {
        if (proposer.leading().isPresent()) return EngineStatus.Role.LEADER;
        if (!proposer.isIdle()) return EngineStatus.Role.CANDIDATE;
        if (roles.repair().isUnderWay()) return EngineStatus.Role.MENDING;
        Quorums quorums = roles.learner().quorums();
        if (quorums.isVoter(roles.context().self)) return EngineStatus.Role.FOLLOWER;
        return quorums.isLearner(roles.context().self)
                ? EngineStatus.Role.LEARNER
                : EngineStatus.Role.OUTSIDER;
    }

    @Override
    public long round() {
        return roles.acceptor().promised().round();
    }

    @Override
    public Optional<NodeId> leader() {
        return proposer.leader();
    }

    @Override
    public long commitIndex() {
        return roles.learner().learned();
    }

    @Override
    public long lastIndex() {
        return last().index();
    }

    private LogId last() {
        return proposer.leading()
                .map(it -> new LogId(it.commander.round, it.commander.placed()))
                .orElseGet(() -> roles.acceptor().open.lastAfter(roles.learner().last()));
    }

    @Override
    public LogTail tail() {
        return new LogTail(EngineKind.PAXOS, roles.acceptor().open.accepted());
    }

    @Override
    public Entry asApplied(LogId before, Entry committed) {
        return NoOpFiller.unlessInOrder(before, committed);
    }

    @Override
    public Members members() {
        return roles.learner().members();
    }

    @Override
    public boolean awaitsReadRound(long round) {
        return proposer.leading().filter(it -> it.reads.awaits(round)).isPresent();
    }

    EngineStatus copy() {
        LogId last = last();
        return new EngineStatus(
                role(),
                round(),
                leader(),
                commitIndex(),
                last.index(),
                last.term(),
                proposer.leading()
                        .map(it -> it.peers.learned())
                        .orElse(Collections.emptySortedMap()),
                members(),
                roles.learner().configuration().slot(),
                roles.acceptor().open.above(commitIndex()));
    }

    /** Notifies the operator of a new role or leader. */
    void reportChanges() {
        if (role() != reportedRole) {
            reportedRole = role();
            roles.context().note(new Event.RoleChanged(reportedRole, round()));
        }
        if (!leader().equals(reportedLeader)) {
            reportedLeader = leader();
            roles.context().note(new Event.LeaderChanged(round(), reportedLeader));
        }
    }
}
