package io.quorate.simulation;

import static io.quorate.core.InvariantViolation.require;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Membership.Purpose;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Recovered;
import io.quorate.core.paxos.PaxosMessage.Accept;
import io.quorate.core.paxos.PaxosMessage.Accepted;
import io.quorate.core.paxos.PaxosMessage.Prepare;
import io.quorate.core.paxos.PaxosMessage.Promise;
import io.quorate.core.paxos.Span;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * The invariants of Paxos: what nodes send and learn is checked against their disks, and the {@link
 * Choices}.
 */
final class PaxosProtocol implements Protocol, Electorate {

    private final Counts counts;
    private final Choices choices;
    private final List<SeenAcceptor> nodes;
    private final Set<Long> roundsLed = new TreeSet<>();

    /** The last slot that any node has learned. */
    private long learned;

    PaxosProtocol(List<NodeId> ids, Members first, Counts counts) {
        this.counts = counts;
        choices = new Choices(first, counts);
        nodes = ids.stream().map(id -> new SeenAcceptor(id, choices)).toList();
    }

    @Override
    public List<SeenAcceptor> nodes() {
        return nodes;
    }

    @Override
    public Electorate electorate() {
        return this;
    }

    @Override
    public void recovered(int node, Recovered found) {
        choices.beginBehind(found.base());
        nodes.get(node).recovered(found);
    }

    @Override
    public void input(int node, Engine engine, Input input) {
        SeenAcceptor seen = nodes.get(node);
        if (input instanceof Input.SnapshotInstalled it) seen.installed(it.base().index());
        if (input instanceof Input.Reconfigure it && engine.bearings().leads())
            seen.asked.put(it.request(), engine.bearings().members().towards(it.target()));
    }

    @Override
    public void effect(int node, Engine engine, Effect effect) {
        SeenAcceptor seen = nodes.get(node);
        switch (effect) {
            case Effect.Persist persist -> seen.handed(persist);
            case Effect.LeadershipEnded() -> seen.asked.clear();
            case Effect.Reconfigured it -> seen.asked.remove(it.request());
            case Effect.RefuseRequest it -> seen.asked.remove(it.request());
            case Effect.Released(long slot) when engine.bearings().leads() ->
                    require(
                            where(it -> it.mostLearned() >= slot)
                                    .containsAll(engine.bearings().members().ids()),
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
    public void leaves(int node, NodeId to, PeerMessage message) {
        SeenAcceptor seen = nodes.get(node);
        switch (message) {
            case Prepare prepare -> requirePromised(seen, prepare.round(), seen.id);
            case Promise promise -> {
                require(!seen.isMending(), "%s promises, and has lost votes", seen.id);
                requirePromised(seen, promise.round(), to);
                if (promise.hasMore()) counts.saw(Situation.PROMISE_IN_PIECES);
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
            case Accepted answer -> {
                requirePromised(seen, answer.round(), to);
                requireVoted(seen, answer);
            }
            default -> {}
        }
    }

    private static void requirePromised(SeenAcceptor seen, long round, NodeId to) {
        require(
                seen.hasPromised(round, to),
                "%s gives round %d to %s, which a crash would forget",
                seen.id,
                round,
                to);
    }

    private void requireVoted(SeenAcceptor seen, Accepted answer) {
        require(
                answer.kept() <= seen.learned(),
                "%s would not keep slot %d",
                seen.id,
                answer.kept());
        if (answer.slots().size() > 1) counts.saw(Situation.ACCEPTED_ABOVE_A_GAP);
        for (Span span : answer.slots()) {
            for (long slot = Math.max(span.first(), choices.last() + 1);
                    slot <= span.last();
                    slot++) {
                require(
                        choices.hasVoted(seen.id, answer.round(), slot),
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
        return ChainMap.chain(applied.index(), applied.term(), applied.payload().hashCode());
    }

    @Override
    public boolean isDurable(int node, long index) {
        return nodes.get(node).holdsChosen(index);
    }

    @Override
    public void elected(int node) {
        SeenAcceptor leader = nodes.get(node);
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
    public List<Members> thatCount() {
        Choices.Era era = choices.eraOf(choices.last() + 1);
        var all = new ArrayList<>(choices.openMemberships());
        all.add(era.members());
        for (SeenAcceptor each : nodes) all.addAll(each.asked.values());
        all.addAll(all.stream().filter(Members::isChanging).map(Members::settled).toList());
        if (!era.quorums().isQuorum(Purpose.COMMIT, where(it -> it.learned() >= era.slot())))
            all.add(choices.eraOf(era.slot()).members());
        return all;
    }

    private Set<NodeId> where(Predicate<SeenAcceptor> holds) {
        var ids = new TreeSet<NodeId>();
        for (SeenAcceptor each : nodes) {
            if (holds.test(each)) ids.add(each.id);
        }
        return ids;
    }
}
