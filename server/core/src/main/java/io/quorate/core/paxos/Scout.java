package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.message.PromiseAssembler;
import io.quorate.core.paxos.slot.Configuration;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.StoredValue;
import io.quorate.core.paxos.slot.VoteRun;
import io.quorate.core.paxos.synod.Ballot;
import io.quorate.core.paxos.synod.NoOpFiller;
import io.quorate.core.paxos.synod.Synod;
import io.quorate.core.paxos.synod.Vote;
import io.quorate.core.vote.Quorums.Purpose;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Phase 1 of one ballot, for all slots that this node has not learned (the scout of "Paxos Made
 * Moderately Complex"). It collects the promises of a quorum, and then fetches from the acceptors
 * the values that the proposer must propose again. If an acceptor fails before its value is
 * fetched, the ballot times out, and the next ballot finds a quorum without that acceptor.
 */
final class Scout {

    final Ballot ballot;
    private final Roles roles;
    private final PaxosContext context;
    private final Learner learner;
    private final Configuration configuration;
    private final long transferRound;
    private final RetryBackoff retry;
    private final TreeMap<NodeId, PromiseAssembler> reports = new TreeMap<>();

    /** The promises that form the quorum. Once it is complete, later ones are ignored. */
    private final TreeMap<NodeId, PromiseAssembler> quorum = new TreeMap<>();

    /** The values found in phase 1 that must be proposed again, in order of their slots. */
    private final ArrayDeque<Entry> bound = new ArrayDeque<>();

    /** The values last fetched from another acceptor, which this node must propose again. */
    private List<Entry> fetched = List.of();

    /**
     * Makes this node's own acceptor promise the ballot. The promise is durable before any Prepare
     * is sent, so a restarted node never reuses a round.
     */
    Scout(Roles roles, Ballot ballot, long transferRound) {
        this.roles = roles;
        this.ballot = ballot;
        this.transferRound = transferRound;
        context = roles.context();
        learner = roles.learner();
        configuration = learner.configuration();
        retry = new RetryBackoff(context);
        roles.acceptor().promise(ballot);
        long from = learner.learned() + 1;
        for (NodeId voter : learner.members().voters())
            reports.put(voter, new PromiseAssembler(from));
        List<VoteRun> own = roles.acceptor().open.runs(from, Integer.MAX_VALUE);
        receive(context.self, new Promise(ballot.round(), from, from - 1, own, false));
    }

    /** Whether the node has learned of a new membership since this ballot began. */
    boolean isOutdated() {
        return learner.configuration().slot() != configuration.slot();
    }

    /** Takes a chunk of a promise, and returns whether it was new. */
    boolean receive(NodeId from, Promise chunk) {
        PromiseAssembler report = reports.get(from);
        if (chunk.round() != ballot.round() || report == null || !quorum.isEmpty()) return false;
        if (!report.add(chunk)) return false;
        prepare(from, report);
        return true;
    }

    /** Stores the values fetched from another acceptor. Returns whether they were new. */
    boolean receive(Values response) {
        if (response.values().isEmpty()) return false;
        Entry first = response.values().getFirst();
        if (first.index() != nextSlot() || first.term() != originAt(first.index())) return false;
        fetched = response.values();
        retry.reset();
        return true;
    }

    private void prepare(NodeId voter, PromiseAssembler report) {
        if (!report.isComplete())
            context.send(voter, new Prepare(ballot.round(), report.next(), transferRound));
    }

    /**
     * Advances Paxos phase 1 as far as possible.
     *
     * @return the values that the proposer must propose; empty until phase 1 is complete. The list
     *     stops at the first membership change, because later slots need a quorum of the new
     *     members
     */
    Optional<List<Entry>> advance() {
        if (!roles.acceptor().isPromiseDurable()) return Optional.empty();
        if (quorum.isEmpty() && !findQuorum()) {
            if (retry.attempt()) reports.forEach(this::prepare);
            return Optional.empty();
        }
        while (!bound.isEmpty() && bound.peek().index() <= learner.learned()) bound.remove();
        long top = 0;
        for (PromiseAssembler report : quorum.values()) top = Math.max(top, report.highestSlot());
        for (long slot = nextSlot(); slot <= top; slot++) {
            var id = new LogId(originAt(slot), slot);
            Optional<Entry> value = valueOf(id);
            if (value.isEmpty()) {
                if (retry.attempt()) requestValue(id);
                return Optional.empty();
            }
            bound.add(value.get());
            if (value.get().kind() == Entry.Kind.MEMBERSHIP) break;
        }
        return Optional.of(List.copyOf(bound));
    }

    void arm(Alarm alarm) {
        if (roles.acceptor().isPromiseDurable()) retry.arm(alarm);
    }

    private boolean findQuorum() {
        var usable = new TreeMap<>(reports);
        usable.values().removeIf(report -> !report.coversAllAbove(learner.learned()));
        if (!configuration.quorums().isQuorum(Purpose.ELECT, usable.keySet())) return false;
        quorum.putAll(usable);
        retry.reset();
        return true;
    }

    private long nextSlot() {
        return Math.max(learner.learned(), bound.isEmpty() ? 0 : bound.getLast().index()) + 1;
    }

    private long originAt(long slot) {
        var votes = new ArrayList<Vote>(quorum.size());
        for (PromiseAssembler report : quorum.values())
            report.runAt(slot).ifPresent(run -> votes.add(run.vote()));
        return Synod.mustPropose(votes).map(Vote::origin).orElse(NoOpFiller.ORIGIN);
    }

    private Optional<Entry> valueOf(LogId id) {
        if (id.term() == NoOpFiller.ORIGIN) return Optional.of(NoOpFiller.at(id.index()));
        return roles.acceptor().open.find(id).map(StoredValue::value).or(() -> fetchedValueOf(id));
    }

    private Optional<Entry> fetchedValueOf(LogId id) {
        if (fetched.isEmpty() || id.index() > fetched.getLast().index()) return Optional.empty();
        Entry value = fetched.get((int) (id.index() - fetched.getFirst().index()));
        return value.id().equals(id) ? Optional.of(value) : Optional.empty();
    }

    private void requestValue(LogId id) {
        for (Map.Entry<NodeId, PromiseAssembler> holder : quorum.entrySet()) {
            Optional<VoteRun> run = holder.getValue().runAt(id.index());
            if (run.isEmpty() || run.get().vote().origin() != id.term()) continue;
            context.send(
                    holder.getKey(), new Want(new SlotRange(id.index(), run.get().slots().last())));
            return;
        }
    }
}
