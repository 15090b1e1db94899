package io.quorate.simulation.check;

import static io.quorate.core.InvariantViolation.require;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.vote.Quorums.Purpose;
import io.quorate.simulation.world.CoverageCounts;
import io.quorate.simulation.world.RequiredQuorums;
import io.quorate.simulation.world.Situation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * The invariants of Paxos: what nodes send and learn is checked against their disks, and the {@link
 * ChosenValues}.
 */
final class PaxosInvariants implements ProtocolInvariants, RequiredQuorums {

    private final CoverageCounts counts;
    private final ChosenValues choices;
    private final List<ObservedPaxosNode> nodes = new ArrayList<>();
    private final Set<Long> roundsLed = new TreeSet<>();

    /** The last slot that any node has learned. */
    private long learned;

    PaxosInvariants(List<NodeId> ids, Members first, CoverageCounts counts) {
        this.counts = counts;
        choices = new ChosenValues(first, counts);
        ids.forEach(this::add);
    }

    @Override
    public List<ObservedPaxosNode> nodes() {
        return nodes;
    }

    @Override
    public void add(NodeId id) {
        nodes.add(new ObservedPaxosNode(id, choices));
    }

    @Override
    public RequiredQuorums electorate() {
        return this;
    }

    @Override
    public void recovered(int node, RecoveredState found) {
        choices.beginBehind(found.base());
        nodes.get(node).recovered(found);
    }

    @Override
    public void input(int node, Engine engine, Input input) {
        ObservedPaxosNode seen = nodes.get(node);
        if (input instanceof Input.SnapshotInstalled it) seen.installed(it.base().index());
        if (input instanceof Input.Reconfigure it && engine.view().leads())
            seen.asked.put(it.request(), engine.view().members().towards(it.target()));
    }

    @Override
    public void effect(int node, Engine engine, Effect effect) {
        ObservedPaxosNode seen = nodes.get(node);
        switch (effect) {
            case Effect.Persist persist -> seen.submitted(persist);
            case Effect.LeadershipEnded() -> seen.asked.clear();
            case Effect.Reconfigured it -> seen.asked.remove(it.request());
            case Effect.RefuseRequest it -> seen.asked.remove(it.request());
            case Effect.Released(long slot) when engine.view().leads() ->
                    require(
                            where(it -> it.mostLearned() >= slot)
                                    .containsAll(engine.view().members().ids()),
                            "%s releases slot %d, which a member has yet to learn",
                            seen.id,
                            slot);
            default -> {}
        }
    }

    @Override
    public void durable(int node, long ticket) {
        nodes.get(node).durable(ticket);
    }

    @Override
    public void onSend(int node, NodeId to, PeerMessage message) {
        ObservedPaxosNode seen = nodes.get(node);
        switch (message) {
            case Prepare prepare -> requirePromised(seen, prepare.round(), seen.id);
            case Promise promise -> {
                require(!seen.isRepairing(), "%s promises, and has lost votes", seen.id);
                requirePromised(seen, promise.round(), to);
                if (promise.hasMore()) counts.hit(Situation.PROMISE_IN_PIECES);
            }
            case Accept accept -> {
                requirePromised(seen, accept.round(), seen.id);
                for (Entry value : accept.values()) choices.proposed(accept.round(), value);
                require(
                        accept.values().isEmpty()
                                || accept.opening() <= choices.last()
                                || accept.values().getLast().index() <= accept.opening(),
                        "%s proposes above its opening, which is not chosen",
                        seen.id);
            }
            case Accepted response -> {
                requirePromised(seen, response.round(), to);
                requireVoted(seen, response);
            }
            default -> {}
        }
    }

    private static void requirePromised(ObservedPaxosNode seen, long round, NodeId to) {
        require(
                seen.hasPromised(round, to),
                "%s gives round %d to %s, which a crash would forget",
                seen.id,
                round,
                to);
    }

    private void requireVoted(ObservedPaxosNode seen, Accepted response) {
        require(
                response.durableLearned() <= seen.learned(),
                "%s would not keep slot %d",
                seen.id,
                response.durableLearned());
        if (response.slots().size() > 1) counts.hit(Situation.ACCEPTED_ABOVE_A_GAP);
        for (SlotRange span : response.slots()) {
            for (long slot = Math.max(span.first(), choices.last() + 1);
                    slot <= span.last();
                    slot++) {
                require(
                        choices.hasVoted(seen.id, response.round(), slot),
                        "%s accepts slot %d, which a crash would lose",
                        seen.id,
                        slot);
            }
        }
    }

    @Override
    public LongUnaryOperator chains(int node) {
        return slot -> choices.isBase(slot) ? 0 : chainOf(node, choices.at(slot).applied());
    }

    @Override
    public long chainOf(int node, Entry applied) {
        return LogHashChains.chain(applied.index(), applied.term(), applied.payload().hashCode());
    }

    @Override
    public boolean holdsCommitted(int node, long index, long chain) {
        return isDurable(node, index);
    }

    @Override
    public boolean isDurable(int node, long index) {
        return nodes.get(node).holdsChosen(index);
    }

    @Override
    public void elected(int node) {
        ObservedPaxosNode leader = nodes.get(node);
        // A leader that resumes its ballot has passed phase 1 before, maybe with other members.
        if (!roundsLed.add(leader.term)) return;
        Set<NodeId> promisers = where(it -> it.hasPromised(leader.term, leader.id));
        require(
                choices.eraOf(leader.commit + 1).quorums().isQuorum(Purpose.ELECT, promisers),
                "%s leads round %d with the promises of %s",
                leader.id,
                leader.term,
                promisers);
    }

    @Override
    public void committed(int node) {
        learned = Math.max(learned, nodes.get(node).commit);
    }

    @Override
    public Members committedMembers() {
        return choices.eraOf(learned + 1).members();
    }

    /**
     * The voters before a membership count until every phase 1 of the new ones would hear of it.
     */
    @Override
    public List<Members> liveMemberships() {
        ChosenValues.Era era = choices.eraOf(choices.last() + 1);
        var all = new ArrayList<>(choices.openMemberships());
        all.add(era.members());
        for (ObservedPaxosNode each : nodes) all.addAll(each.asked.values());
        all.addAll(all.stream().filter(Members::isChanging).map(Members::settled).toList());
        if (!era.quorums().isQuorum(Purpose.COMMIT, where(it -> it.learned() >= era.slot())))
            all.add(choices.eraOf(era.slot()).members());
        return all;
    }

    private Set<NodeId> where(Predicate<ObservedPaxosNode> holds) {
        var ids = new TreeSet<NodeId>();
        for (ObservedPaxosNode each : nodes) {
            if (holds.test(each)) ids.add(each.id);
        }
        return ids;
    }
}
