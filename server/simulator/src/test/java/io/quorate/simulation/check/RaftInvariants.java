package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.RequiredQuorums;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/** The properties of Raft (Figure 3), checked on the logs that the nodes hand to their disks. */
final class RaftInvariants implements ProtocolInvariants {

    private final CommittedHistory history;
    private final CoverageCounts counts;
    private final LogHashChains chains = new LogHashChains();
    private final List<ObservedRaftNode> nodes = new ArrayList<>();
    private final DurableSendCheck leaving;
    private final LiveMemberships memberships;

    RaftInvariants(
            List<NodeId> ids, Members first, CommittedHistory history, CoverageCounts counts) {
        this.history = history;
        this.counts = counts;
        ids.forEach(this::add);
        leaving = new DurableSendCheck(nodes);
        memberships = new LiveMemberships(nodes, first, counts);
    }

    @Override
    public List<ObservedRaftNode> nodes() {
        return nodes;
    }

    @Override
    public void add(NodeId id) {
        nodes.add(new ObservedRaftNode(id, new ObservedLog(id.name(), chains)));
    }

    @Override
    public RequiredQuorums electorate() {
        return memberships;
    }

    @Override
    public void recovered(int node, RecoveredState found) {
        nodes.get(node).log.recovered(found, history.chainAt(found.base().index()));
        nodes.get(node).deciding = found.members();
    }

    @Override
    public void input(int node, Engine engine, Input input) {
        ObservedRaftNode seen = nodes.get(node);
        if (input instanceof Input.TurnEnds()) seen.deciding = engine.view().members();
        if (input instanceof Input.SnapshotInstalled(LogId base, Members members))
            seen.log.installed(base, members, history.chainAt(base.index()));
    }

    @Override
    public void effect(int node, Engine engine, Effect effect) {
        if (effect instanceof Effect.Persist persist) persist(node, engine, persist);
    }

    /** Leader Append-Only: "a leader never overwrites or deletes entries in its log". */
    private void persist(int node, Engine engine, Effect.Persist persist) {
        ObservedRaftNode seen = nodes.get(node);
        long lastIndex = seen.log.lastIndex();
        Members before = seen.log.members();
        long cutFrom = seen.log.submitted(persist);
        if (!seen.log.members().equals(before)) memberships.changed(seen, engine.status());
        if (cutFrom == 0) return;
        if (cutFrom <= lastIndex) counts.hit(Situation.SUFFIX_TRUNCATED);
        InvariantViolation.require(
                cutFrom > seen.commit,
                "%s cuts its log from %d, and has committed %d",
                seen.id,
                cutFrom,
                seen.commit);
    }

    @Override
    public void durable(int node, long ticket) {
        nodes.get(node).log.durable(ticket);
    }

    @Override
    public void onSend(int node, NodeId to, PeerMessage message) {
        leaving.onSend(nodes.get(node), to, message);
    }

    @Override
    public LongUnaryOperator chains(int node) {
        return nodes.get(node).log::chainAt;
    }

    @Override
    public long chainOf(int node, Entry applied) {
        return nodes.get(node).log.chainAt(applied.index());
    }

    @Override
    public boolean holdsCommitted(int node, long index, long chain) {
        return nodes.get(node).log.isDurable(index, chain);
    }

    @Override
    public boolean isDurable(int node, long index) {
        ObservedLog log = nodes.get(node).log;
        return log.isDurable(index, log.chainAt(index));
    }

    /**
     * Leader Completeness: "if a log entry is committed in a given term, then that entry will be
     * present in the logs of the leaders for all higher-numbered terms".
     */
    @Override
    public void elected(int node) {
        ObservedRaftNode seen = nodes.get(node);
        requireComplete(seen, history.committedBefore(seen.term));
        requireElectedByQuorum(seen);
    }

    @Override
    public void committed(int node) {
        ObservedRaftNode seen = nodes.get(node);
        memberships.committed(seen.log, seen.commit);
        if (seen.isLeader) committedByLeader(seen);
    }

    /** "A candidate wins an election if it receives votes from a majority" of its own members. */
    private void requireElectedByQuorum(ObservedRaftNode leader) {
        Set<NodeId> mayHaveVoted = new TreeSet<>();
        for (ObservedRaftNode each : nodes) {
            HardState promise = each.log.durablePromise();
            boolean isForIt = promise.node().equals(Optional.of(leader.id));
            if (!each.log.mayHaveVotedIn(leader.term)) continue;
            if (promise.round() > leader.term || (promise.round() == leader.term && isForIt)) {
                mayHaveVoted.add(each.id);
            }
        }
        Members members = leader.log.members();
        InvariantViolation.require(
                Quorums.of(members).isQuorum(Purpose.ELECT, mayHaveVoted),
                "%s leads term %d, and only %s can have voted for it of %s",
                leader.id,
                leader.term,
                mayHaveVoted,
                members);
    }

    private void requireComplete(ObservedRaftNode leader, long index) {
        InvariantViolation.require(
                leader.log.agrees(index, history.chainAt(index)),
                "Leader Completeness: %s leads term %d without the entry %d, which is committed",
                leader.id,
                leader.term,
                index);
    }

    /**
     * What a leader commits is on the disks of a quorum, and with all later leaders: a quorum of
     * the members when it committed, which is the first thing that the end of a turn does. What the
     * turn appended behind that, the next step of a change it may be, has decided nothing yet.
     */
    private void committedByLeader(ObservedRaftNode seen) {
        history.committedIn(seen.term, seen.commit);
        long chain = seen.log.chainAt(seen.commit);
        Set<NodeId> holders = new TreeSet<>();
        for (ObservedRaftNode each : nodes) {
            // What a node has lost counts as held until it is whole: it elects nobody before.
            boolean holds = each.log.isDurable(seen.commit, chain) || each.log.isRepairing();
            if (holds) holders.add(each.id);
            if (each.isLeader && each.term > seen.term) requireComplete(each, seen.commit);
        }
        InvariantViolation.require(
                Quorums.of(seen.deciding).isQuorum(Purpose.COMMIT, holders),
                "%s commits %d, which after a crash only %s would have of %s",
                seen.id,
                seen.commit,
                holders,
                seen.deciding);
        requireSafeFromOthers(seen, holders);
    }

    /**
     * Nobody who lacks a committed entry can be elected by those who would be there after a crash
     * of all: committing an entry of an earlier term breaks this before it breaks anything else
     * (Figure 8).
     */
    private void requireSafeFromOthers(ObservedRaftNode leader, Set<NodeId> holders) {
        for (ObservedRaftNode other : nodes) {
            if (holders.contains(other.id) || other.log.durableMembers().isEmpty()) continue;
            Set<NodeId> mightVote = new TreeSet<>();
            LogId last = other.log.durableLast();
            for (ObservedRaftNode each : nodes) {
                if (each.log.isRepairing()) continue;
                if (each.log.durableLast().compareTo(last) <= 0) mightVote.add(each.id);
            }
            InvariantViolation.require(
                    !Quorums.of(other.log.durableMembers()).isQuorum(Purpose.ELECT, mightVote),
                    "%s commits %d in term %d, and %s could be elected without it by %s",
                    leader.id,
                    leader.commit,
                    leader.term,
                    other.id,
                    mightVote);
        }
    }
}
