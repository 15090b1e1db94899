package io.quorate.core.paxos;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LeadershipCheck;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.message.PaxosMessage;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.Poll;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.paxos.message.PaxosMessage.Prepare;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndex;
import io.quorate.core.paxos.message.PaxosMessage.ReadIndexReply;
import io.quorate.core.paxos.message.PaxosMessage.Refused;
import io.quorate.core.paxos.message.PaxosMessage.Removed;
import io.quorate.core.paxos.message.PaxosMessage.TakeOver;
import io.quorate.core.paxos.message.PaxosMessage.Values;
import io.quorate.core.paxos.message.PaxosMessage.Want;
import io.quorate.core.paxos.slot.SlotRange;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A node of Multi-Paxos, which is proposer, acceptor and learner at once. This class passes each
 * input to the component that owns the affected state. The components act at the end of each event
 * loop iteration, so all inputs of one iteration share one disk write.
 */
public final class PaxosEngine implements Engine {

    private final PaxosContext context;
    private final Roles roles;
    private final Learner learner;
    private final Follower follower;
    private final Proposer proposer;
    private final BallotHandler ballotHandler;
    private final RequestHandler requests;
    private final CatchUpClient catchUp;
    private final CatchUpServer catchUpServer;
    private final PaxosView view;
    private boolean isStarted;

    /**
     * @param self the node's own id; a node that is not a member waits to be added
     * @param recovered the node's durable state, with the membership as of the last applied entry
     * @param random randomizes election timeouts and read request ids; seeded by the caller
     * @param memory this engine's shares of the node's memory
     */
    public PaxosEngine(
            PaxosConfig config,
            NodeId self,
            RecoveredState recovered,
            RandomGenerator random,
            LogMemory memory) {
        context = new PaxosContext(self, config, memory);
        roles = Roles.recover(context, recovered);
        learner = roles.learner();
        follower = new Follower(roles, random.nextLong());
        proposer = new Proposer(roles, follower, recovered.base().term(), random);
        ballotHandler = new BallotHandler(roles, proposer, follower);
        requests = new RequestHandler(context, proposer, follower);
        catchUp = new CatchUpClient(roles);
        catchUpServer = new CatchUpServer(roles);
        view = new PaxosView(roles, proposer);
    }

    @Override
    public long wakeNanos() {
        var alarm = new Alarm(context.nowNanos());
        proposer.arm(alarm);
        follower.reads.arm(alarm);
        catchUp.arm(alarm);
        roles.commitRecorder().arm(alarm);
        roles.applyQueue().arm(alarm);
        return alarm.nanos();
    }

    @Override
    public EngineView view() {
        return view;
    }

    @Override
    public EngineStatus status() {
        return view.copy();
    }

    @Override
    public List<Effect> step(long nowNanos, Input input) {
        if (input instanceof Input.TimeoutSlack(long nanos)) context.slackNanos = nanos;
        advanceTo(nowNanos);
        switch (input) {
            case Input.Tick() -> tick();
            case Input.Received(NodeId from, LeadershipCheck.Response response) ->
                    proposer.leading().ifPresent(leadership -> leadership.receive(from, response));
            case Input.Received(NodeId from, PeerMessage message) -> receive(from, message);
            case Input.Propose propose -> requests.propose(propose.proposals());
            case Input.Read(long ticket) -> requests.read(ticket);
            case Input.Reconfigure it -> requests.reconfigure(it.request(), it.target());
            case Input.TransferLeadership it -> requests.transfer(it.request(), it.to());
            case Input.Unhealthy(var nodes) -> context.unhealthy = nodes;
            case Input.TimeoutSlack _ -> {}
            case Input.Resign() -> proposer.resign();
            case Input.AnnounceCommit() -> learner.announce();
            case Input.AllowLeadershipChecks() -> context.allowsLeadershipChecks = true;
            case Input.GroupCreated() -> proposer.beginSoon("the group is new");
            case Input.Persisted(long ticket) -> persisted(ticket);
            case Input.Applied(long slot) -> applied(slot);
            case Input.StateDiscarded() -> roles.applyQueue().stateDiscarded();
            case Input.Fetched(long ticket, List<Entry> values) -> fetched(ticket, values);
            case Input.SnapshotEnded it -> catchUpServer.snapshotEnded(it.to(), it.base());
            case Input.SnapshotInstalled it -> snapshotInstalled(it.base(), it.members());
            case Input.NodeIdentified it ->
                    roles.incarnations().met(it.node(), it.incarnation(), learner.members());
            case Input.ConnectionClosed(NodeId peer) -> {
                proposer.connectionClosed(peer);
                catchUp.connectionClosed(peer);
            }
            case Input.TurnEnds() -> turnEnds();
        }
        view.reportChanges();
        return context.drain();
    }

    private void advanceTo(long nowNanos) {
        long before = context.nowNanos();
        context.advanceTo(nowNanos);
        if (!isStarted) {
            isStarted = true;
            roles.start();
            proposer.abandonBallot("it starts");
        } else if (proposer.isInPhase2() && !context.isRecent(before)) {
            proposer.stepDown("it was paused");
        }
    }

    private void tick() {
        follower.reads.tick(context.nowNanos());
        proposer.tick();
    }

    private void turnEnds() {
        if (!proposer.isInPhase2()) follower.learn();
        proposer.turnEnds();
        catchUp.turnEnds(follower::lastLacking);
        roles.commitRecorder().turnEnds();
        follower.respond();
        roles.storage().turnEnds();
        roles.applyQueue().turnEnds();
        holdMemory();
    }

    private void holdMemory() {
        long held = roles.acceptor().open.bytes() + roles.applyQueue().backlogBytes();
        long taken = proposer.leading().map(it -> it.commander.unappliedBytes()).orElse(0L);
        long writing = roles.storage().backlogBytes();
        context.memory.unapplied().hold(Math.max(Math.max(held, taken), writing));
    }

    private void persisted(long ticket) {
        roles.storage().persisted(ticket);
        roles.commitRecorder().persisted();
        roles.repair().persisted();
    }

    private void applied(long slot) {
        roles.applyQueue().applied(slot);
        proposer.applied(slot);
        holdMemory();
    }

    private void fetched(long ticket, List<Entry> values) {
        roles.applyQueue().fetched(ticket, values);
        catchUpServer.fetched(ticket, values);
    }

    private void snapshotInstalled(LogId base, Members members) {
        roles.applyQueue().snapshotInstalled(base);
        if (base.index() <= learner.learned()) return;
        if (proposer.isInPhase2()) proposer.abandonBallot("a snapshot has overtaken its ballot");
        learner.learnSnapshot(base, members);
    }

    private void receive(NodeId from, PeerMessage any) {
        if (!(any instanceof PaxosMessage message) || from.equals(context.self)) {
            context.note(new Event.MalformedMessage(from, "not from another node of Paxos"));
        } else if (!MessageValidator.isValid(message, view.round())) {
            context.note(new Event.MalformedMessage(from, "an impossible round, slot or value"));
        } else if (isOnlyForMembers(message) && learner.members().isRemoved(from)) {
            context.send(from, new Removed());
            // A recovery may have kept that node, in a slot that only it has learned.
            long next = learner.learned() + 1;
            context.send(from, new Want(new SlotRange(next, next)));
        } else {
            dispatch(from, message);
        }
    }

    /**
     * Whether this kind of message is refused when it comes from a removed node. Other kinds are
     * allowed, so that a removed node can learn of its removal and transfer leadership.
     */
    private static boolean isOnlyForMembers(PaxosMessage message) {
        return message instanceof Poll
                || message instanceof Prepare
                || message instanceof Accept
                || message instanceof ReadIndex;
    }

    private void dispatch(NodeId from, PaxosMessage message) {
        switch (message) {
            case Poll poll -> ballotHandler.receive(from, poll);
            case PollReply reply -> proposer.receive(from, reply);
            case Prepare prepare -> ballotHandler.receive(from, prepare);
            case Promise chunk -> proposer.receive(from, chunk);
            case Accept accept -> ballotHandler.receive(from, accept);
            case Accepted response -> proposer.receive(from, response);
            case Refused refused -> proposer.receive(from, refused);
            case Want(SlotRange slots) -> catchUpServer.receive(from, slots);
            case Values response -> learn(response);
            case ReadIndex(long readContext) -> requests.readFor(from, readContext);
            case ReadIndexReply reply ->
                    follower.reads.receive(from, reply.context(), reply.slot());
            case TakeOver takeOver -> proposer.receive(from, takeOver);
            case Removed() -> proposer.markRemoved(from);
        }
        if (message instanceof PaxosMessage.ReportsLearned it)
            catchUp.learnedReported(from, it.learned());
    }

    private void learn(Values response) {
        List<Entry> chosen = catchUp.newValues(response);
        if (!chosen.isEmpty()) catchUp.chunkReceived();
        proposer.learns(chosen);
        learner.learnValues(chosen);
        proposer.receive(response);
    }
}
