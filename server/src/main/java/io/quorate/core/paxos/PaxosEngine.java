package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Recovered;
import io.quorate.core.paxos.PaxosMessage.Accept;
import io.quorate.core.paxos.PaxosMessage.Accepted;
import io.quorate.core.paxos.PaxosMessage.Poll;
import io.quorate.core.paxos.PaxosMessage.PollReply;
import io.quorate.core.paxos.PaxosMessage.Prepare;
import io.quorate.core.paxos.PaxosMessage.Promise;
import io.quorate.core.paxos.PaxosMessage.ReadIndex;
import io.quorate.core.paxos.PaxosMessage.ReadIndexReply;
import io.quorate.core.paxos.PaxosMessage.Refused;
import io.quorate.core.paxos.PaxosMessage.Removed;
import io.quorate.core.paxos.PaxosMessage.TakeOver;
import io.quorate.core.paxos.PaxosMessage.Values;
import io.quorate.core.paxos.PaxosMessage.Want;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A node of Multi-Paxos, which is proposer, acceptor and learner at once. This class passes each
 * input to the part that owns the state. At the end of a turn the parts act on all of its inputs
 * together, with one write to the disk.
 */
public final class PaxosEngine implements Engine {

    private final Seat seat;
    private final Roles roles;
    private final Learner learner;
    private final Following following;
    private final Proposer proposer;
    private final Hearing hearing;
    private final Requests requests;
    private final CatchUp catchUp;
    private final Teaching teaching;
    private final PaxosBearings bearings;
    private boolean isStarted;

    /**
     * @param self the node's own id; a node that is no member waits to be added
     * @param recovered what is on its disk, and the members at its base
     * @param random decides how long the node waits; seeded by the caller
     * @param memory its shares of the node's memory
     */
    public PaxosEngine(
            PaxosConfig config,
            NodeId self,
            Recovered recovered,
            RandomGenerator random,
            LogMemory memory) {
        seat = new Seat(self, config, memory);
        roles = Roles.recover(seat, recovered);
        learner = roles.learner();
        following = new Following(roles, random.nextLong());
        proposer = new Proposer(roles, following, recovered.base().term(), random);
        hearing = new Hearing(roles, proposer, following);
        requests = new Requests(seat, proposer, following);
        catchUp = new CatchUp(roles);
        teaching = new Teaching(roles);
        bearings = new PaxosBearings(roles, proposer);
    }

    @Override
    public long wakeNanos() {
        var alarm = new Alarm(seat.nowNanos());
        proposer.arm(alarm);
        following.reads.arm(alarm);
        catchUp.arm(alarm);
        roles.bookmark().arm(alarm);
        roles.delivery().arm(alarm);
        return alarm.nanos();
    }

    @Override
    public Bearings bearings() {
        return bearings;
    }

    @Override
    public EngineStatus status() {
        return bearings.copy();
    }

    @Override
    public List<Effect> step(long nowNanos, Input input) {
        advanceTo(nowNanos);
        switch (input) {
            case Input.Tick() -> tick();
            case Input.Received(NodeId from, PeerMessage message) -> receive(from, message);
            case Input.Propose propose -> requests.propose(propose.proposals());
            case Input.Read(long ticket) -> requests.read(ticket);
            case Input.Reconfigure it -> requests.reconfigure(it.request(), it.target());
            case Input.TransferLeadership it -> requests.transfer(it.request(), it.to());
            case Input.Unfit(var nodes) -> seat.unfit = nodes;
            case Input.Resign() -> proposer.resign();
            case Input.Founded() -> proposer.beginSoon("the group is new");
            case Input.Persisted(long ticket) -> persisted(ticket);
            case Input.Applied(long slot) -> applied(slot);
            case Input.StateGivenUp() -> roles.delivery().stateGivenUp();
            case Input.Fetched(long ticket, List<Entry> values) -> fetched(ticket, values);
            case Input.SnapshotEnded it -> teaching.snapshotEnded(it.to(), it.base());
            case Input.SnapshotInstalled it -> snapshotInstalled(it.base(), it.members());
            case Input.Met it ->
                    roles.incarnations().met(it.node(), it.incarnation(), learner.members());
            case Input.ConnectionClosed(NodeId peer) -> {
                proposer.connectionClosed(peer);
                catchUp.connectionClosed(peer);
            }
            case Input.TurnEnds() -> turnEnds();
        }
        bearings.reportChanges();
        return seat.drain();
    }

    private void advanceTo(long nowNanos) {
        long before = seat.nowNanos();
        seat.advanceTo(nowNanos);
        if (!isStarted) {
            isStarted = true;
            roles.start();
            proposer.standBack("it starts");
        } else if (proposer.isInPhase2() && !seat.isRecent(before)) {
            proposer.stepDown("it was paused");
        }
    }

    private void tick() {
        following.reads.tick();
        proposer.tick();
    }

    private void turnEnds() {
        if (!proposer.isInPhase2()) following.learn();
        proposer.turnEnds();
        catchUp.turnEnds(following::lastLacking);
        roles.bookmark().turnEnds();
        following.answer();
        roles.storage().turnEnds();
        roles.delivery().turnEnds();
        holdMemory();
    }

    private void holdMemory() {
        long held = roles.acceptor().open.bytes() + roles.delivery().backlogBytes();
        long taken = proposer.leading().map(it -> it.commander.unappliedBytes()).orElse(0L);
        seat.memory
                .unapplied()
                .hold(Math.max(Math.max(held, taken), roles.storage().backlogBytes()));
    }

    private void persisted(long ticket) {
        roles.storage().persisted(ticket);
        roles.bookmark().persisted();
        roles.mending().persisted();
    }

    private void applied(long slot) {
        roles.delivery().applied(slot);
        proposer.applied(slot);
        holdMemory();
    }

    private void fetched(long ticket, List<Entry> values) {
        roles.delivery().fetched(ticket, values);
        teaching.fetched(ticket, values);
    }

    private void snapshotInstalled(LogId base, Members members) {
        roles.delivery().snapshotInstalled(base);
        if (base.index() <= learner.learned()) return;
        if (proposer.isInPhase2()) proposer.standBack("a snapshot has overtaken its ballot");
        learner.learnSnapshot(base, members);
    }

    private void receive(NodeId from, PeerMessage any) {
        if (!(any instanceof PaxosMessage message) || from.equals(seat.self)) {
            seat.note(new Event.MalformedMessage(from, "not from another node of Paxos"));
        } else if (!Validity.isValid(message, bearings.round())) {
            seat.note(new Event.MalformedMessage(from, "an impossible round, slot or value"));
        } else if (isOnlyForMembers(message) && learner.members().isRemoved(from)) {
            seat.send(from, new Removed());
        } else {
            dispatch(from, message);
        }
    }

    /** A removed node may still learn of its removal, and transfer leadership. */
    private static boolean isOnlyForMembers(PaxosMessage message) {
        return message instanceof Poll
                || message instanceof Prepare
                || message instanceof Accept
                || message instanceof ReadIndex;
    }

    private void dispatch(NodeId from, PaxosMessage message) {
        switch (message) {
            case Poll poll -> hearing.receive(from, poll);
            case PollReply reply -> {
                proposer.receive(from, reply);
                catchUp.heard(from, reply.learned());
            }
            case Prepare prepare -> hearing.receive(from, prepare);
            case Promise piece -> {
                proposer.receive(from, piece);
                catchUp.heard(from, piece.learned());
            }
            case Accept accept -> {
                hearing.receive(from, accept);
                catchUp.heard(from, accept.learned());
            }
            case Accepted answer -> {
                proposer.receive(from, answer);
                catchUp.heard(from, answer.learned());
            }
            case Refused refused -> proposer.receive(from, refused);
            case Want(Span slots) -> teaching.receive(from, slots);
            case Values answer -> learn(from, answer);
            case ReadIndex(long context) -> requests.readFor(from, context);
            case ReadIndexReply reply -> following.reads.receive(reply);
            case TakeOver order -> proposer.receive(from, order);
            case Removed() -> proposer.toldRemoved(from);
        }
    }

    private void learn(NodeId from, Values answer) {
        List<Entry> chosen = catchUp.news(answer);
        if (!chosen.isEmpty()) catchUp.answered();
        proposer.learns(chosen);
        learner.learnValues(chosen);
        proposer.receive(answer);
        catchUp.heard(from, answer.learned());
    }
}
