package io.quorate.simulation.check;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.vote.Quorums;
import io.quorate.core.vote.Quorums.Purpose;
import io.quorate.replica.api.ReplicaStatus;
import io.quorate.simulation.model.CommittedHistory;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.RequiredQuorums;
import io.quorate.simulation.world.RollingUpgrade;
import io.quorate.simulation.world.Situation;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * What must hold after every event: the rules of the group's {@link ProtocolInvariants}, those of
 * durability, and that equal revisions are equal states. Each is checked where it can change, in
 * one step.
 */
public final class Invariants {

    private final CommittedHistory ledger;
    private final ApplyOrderCheck order;
    private final CoverageCounts counts;
    private final EngineKind kind;
    private final ProtocolInvariants protocol;
    private final List<? extends ObservedNode> nodes;
    private final TreeMap<Long, NodeId> leaders = new TreeMap<>();

    /** The index of each host's latest replica. At first that is the host's own index. */
    private final int[] replicas;

    /** The highest term of an entry that any node has applied. */
    private long appliedTerm;

    private IntConsumer whenElected = node -> {};

    /**
     * @param ids of all nodes that the run may have
     * @param first who the group begins with
     * @param order what sessions may count on, on every node
     */
    public Invariants(
            EngineKind kind,
            List<NodeId> ids,
            Members first,
            CommittedHistory ledger,
            ApplyOrderCheck order,
            CoverageCounts counts) {
        this.ledger = ledger;
        this.order = order;
        this.counts = counts;
        this.kind = kind;
        protocol =
                switch (kind) {
                    case RAFT -> new RaftInvariants(ids, first, ledger, counts);
                    case PAXOS -> new PaxosInvariants(ids, first, counts);
                };
        nodes = protocol.nodes();
        replicas = IntStream.range(0, ids.size()).toArray();
    }

    public EngineKind kind() {
        return kind;
    }

    /** The memberships that may count now. */
    public RequiredQuorums memberships() {
        return protocol.electorate();
    }

    /** Somebody wants to know who comes to lead, when its turn has ended. */
    public void whenElected(IntConsumer listener) {
        whenElected = listener;
    }

    /** A host opens a replica. What is told of that host is about this replica from now on. */
    public void opened(int host, NodeId id) {
        if (nodes.get(replicaOn(host)).id.equals(id)) return;
        InvariantViolation.require(
                nodes.stream().noneMatch(its -> its.id.equals(id)),
                "%s is opened again after a later replica",
                id);
        if (nodes.get(replicaOn(host)).term > 0) counts.hit(Situation.GROUP_RETURNED_TO_A_NODE);
        ended(host);
        replicas[host] = nodes.size();
        protocol.add(id);
    }

    private int replicaOn(int host) {
        return replicas[host];
    }

    /** A message leaves. */
    public void onSend(int host, NodeId to, PeerMessage message) {
        int node = replicaOn(host);
        protocol.onSend(node, to, message);
    }

    /** A process begins with what it found. */
    public void recovered(int host, RecoveredState found) {
        int node = replicaOn(host);
        ObservedNode seen = nodes.get(node);
        LogId base = found.base();
        InvariantViolation.require(
                base.index() <= ledger.applied(),
                "%s has applied %s, which nobody ever had",
                seen.id,
                base);
        protocol.recovered(node, found);
        if (base.index() < seen.applied) counts.hit(Situation.ENTRIES_APPLIED_AGAIN);
        seen.isLeader = false;
        seen.readsOfTurn = 0;
        seen.term = found.hardState().round();
        seen.commit = base.index();
        seen.applied = base.index();
        seen.appliedInState = base.index();
        order.beginsBehind(seen.id, base.index());
    }

    /** An engine is about to be told something. */
    public void input(int host, Engine engine, Input input) {
        int node = replicaOn(host);
        ObservedNode seen = nodes.get(node);
        if (input instanceof Input.Read(long ticket)) seen.readsOfTurn = ticket;
        if (input instanceof Input.Applied(long index)) seen.appliedInState = index;
        if (input instanceof Input.StateDiscarded()) {
            seen.applied = seen.appliedInState;
            order.beginsBehind(seen.id, seen.applied);
        }
        if (input instanceof Input.SnapshotInstalled(LogId base, Members _)) installed(seen, base);
        protocol.input(node, engine, input);
    }

    private void installed(ObservedNode seen, LogId base) {
        InvariantViolation.require(
                base.index() > seen.appliedInState && base.index() <= ledger.applied(),
                "%s has applied %d, and installs %s, of %d that were ever applied",
                seen.id,
                seen.appliedInState,
                base,
                ledger.applied());
        if (base.index() > seen.applied) order.beginsBehind(seen.id, base.index());
        seen.applied = Math.max(seen.applied, base.index());
    }

    /** An engine asks for something, which is not done yet. */
    public void effect(int host, Engine engine, Effect effect) {
        int node = replicaOn(host);
        ObservedNode seen = nodes.get(node);
        protocol.effect(node, engine, effect);
        switch (effect) {
            case Effect.Apply apply -> {
                for (Entry entry : apply.entries()) apply(node, seen, entry);
            }
            case Effect.SendOnceDurable promise ->
                    InvariantViolation.require(
                            promise.ticket() > 0, "%s promises without a write", seen.id);
            case Effect.SendSnapshot _ -> counts.hit(Situation.SNAPSHOT_ASKED_FOR);
            case Effect.FetchEntries _ -> counts.hit(Situation.ENTRIES_FETCHED_FROM_JOURNAL);
            case Effect.Released released ->
                    InvariantViolation.require(
                            released.index() <= engine.view().commitIndex(),
                            "%s releases %d, which is not committed",
                            seen.id,
                            released.index());
            case Effect.ServeRead serve -> {
                if (serve.ticket() == seen.readsOfTurn) readAtOnce(seen, engine.status());
            }
            case Effect.Send _,
                    Effect.Persist _,
                    Effect.Placed _,
                    Effect.LeadershipEnded _,
                    Effect.RefuseProposals _,
                    Effect.RefuseRead _,
                    Effect.Reconfigured _,
                    Effect.Transferred _,
                    Effect.RefuseRequest _,
                    Effect.Note _ -> {}
        }
    }

    /**
     * What is let through in the turn in which it came was confirmed by nobody else: if the leader
     * alone is no quorum it rests on a lease, and nobody may have been elected after it by then.
     */
    private void readAtOnce(ObservedNode seen, EngineStatus engine) {
        if (Quorums.of(engine.members()).isQuorum(Purpose.READ, Set.of(seen.id))) return;
        counts.hit(Situation.READ_UNDER_A_LEASE);
        InvariantViolation.require(
                leaders.isEmpty() || leaders.lastKey() <= engine.round(),
                "%s reads under a lease of term %d, and %s was elected since",
                seen.id,
                engine.round(),
                leaders.lastEntry());
    }

    /** Applied is committed, durable here, and next. */
    private void apply(int node, ObservedNode seen, Entry entry) {
        InvariantViolation.require(
                entry.index() == seen.applied + 1,
                "%s applies %s after %d",
                seen.id,
                entry.id(),
                seen.applied);
        long chain = protocol.chainOf(node, entry);
        InvariantViolation.require(
                protocol.isDurable(node, entry.index()),
                "%s applies %s, which a crash would lose here",
                seen.id,
                entry.id());
        if (entry.index() > ledger.committed()) {
            ledger.committed(seen.id.name(), protocol.chains(node), seen.commit, entry.index());
        }
        if (entry.index() > ledger.applied() && entry.payload().equals(RollingUpgrade.RAISE)) {
            counts.hit(Situation.VERSION_RAISED);
        }
        if (entry.index() > ledger.applied()) requireNotOvertaken(entry);
        ledger.applied(seen.id.name(), entry, chain);
        order.applies(seen.id, entry.index());
        seen.applied = entry.index();
    }

    /**
     * What the manual promises after "unknown": a write that a leader has taken never takes effect
     * after a later leader has answered a read or a write. It answers none before an entry of its
     * own is applied.
     */
    private void requireNotOvertaken(Entry entry) {
        InvariantViolation.require(
                entry.kind() != Entry.Kind.COMMAND || entry.term() >= appliedTerm,
                "the command %s takes effect after an entry of term %d",
                entry.id(),
                appliedTerm);
        appliedTerm = Math.max(appliedTerm, entry.term());
    }

    /** The disk has everything of a node up to a ticket; nobody was told yet. */
    public void durable(int host, long ticket) {
        int node = replicaOn(host);
        protocol.durable(node, ticket);
    }

    /** A turn has ended. */
    public void onTurnEnded(int host, ReplicaStatus status) {
        int node = replicaOn(host);
        ObservedNode seen = nodes.get(node);
        EngineStatus engine = status.engine();
        InvariantViolation.require(
                engine.round() >= seen.term, "%s goes back from term %d", seen.id, seen.term);
        InvariantViolation.require(
                engine.commitIndex() >= seen.commit, "%s uncommits %d", seen.id, seen.commit);
        InvariantViolation.require(
                engine.commitIndex() <= engine.lastIndex()
                        && seen.applied <= engine.commitIndex()
                        && status.appliedIndex() <= seen.applied
                        && status.appliedIndex() >= seen.appliedInState,
                "%s applied %d after %d of %s",
                seen.id,
                status.appliedIndex(),
                seen.appliedInState,
                engine);
        long revision = ledger.revisionAt(status.appliedIndex());
        InvariantViolation.require(
                status.revision() == revision,
                "%s has revision %d at entry %d, where it is %d",
                seen.id,
                status.revision(),
                status.appliedIndex(),
                revision);
        long compacted = ledger.compactedAt(status.appliedIndex());
        InvariantViolation.require(
                status.history().compacted() == compacted
                        && status.history().removed() <= compacted,
                "%s has the past from %s on, and history from %d",
                seen.id,
                status.history(),
                compacted);
        boolean isLeader = engine.role() == EngineStatus.Role.LEADER;
        boolean isNewLeader = isLeader && (!seen.isLeader || engine.round() != seen.term);
        seen.term = engine.round();
        seen.isLeader = isLeader;
        seen.readsOfTurn = 0;
        seen.appliedInState = status.appliedIndex();
        if (isNewLeader) elected(node, seen);
        if (engine.commitIndex() > seen.commit) {
            ledger.committed(
                    seen.id.name(), protocol.chains(node), seen.commit, engine.commitIndex());
            seen.commit = engine.commitIndex();
            protocol.committed(node);
        }
    }

    /** Election Safety: "at most one leader can be elected in a given term". */
    private void elected(int node, ObservedNode seen) {
        counts.hit(Situation.LEADER_ELECTED);
        NodeId other = leaders.putIfAbsent(seen.term, seen.id);
        InvariantViolation.require(
                other == null || other.equals(seen.id),
                "Election Safety: term %d has the leaders %s and %s",
                seen.term,
                other,
                seen.id);
        protocol.elected(node);
        for (ObservedNode each : nodes) {
            if (each != seen && each.isLeader) counts.hit(Situation.TWO_NODES_LEAD);
        }
        whenElected.accept(node);
    }

    /** Whether a crash would leave a node all committed entries up to an index. */
    public boolean holds(int host, long index) {
        int node = replicaOn(host);
        return LongStream.rangeClosed(ledger.gap().width() + 1, index)
                .allMatch(each -> protocol.isDurable(node, each));
    }

    /** Whether a crash would leave a node the committed entry at an index. */
    public boolean holdsEntry(int host, long index) {
        return protocol.holdsCommitted(replicaOn(host), index, ledger.chainAt(index));
    }

    /** A process has ended. */
    public void ended(int host) {
        int node = replicaOn(host);
        nodes.get(node).isLeader = false;
    }

    /** Whether a node was a leader when its last turn ended. */
    public boolean isLeader(int host) {
        int node = replicaOn(host);
        return nodes.get(node).isLeader;
    }
}
