package io.quorate.core.raft;

import io.quorate.core.Alarm;
import io.quorate.core.InvariantViolation;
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
import io.quorate.core.engine.Refusal;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;
import io.quorate.core.raft.RaftMessage.PreVote;
import io.quorate.core.raft.RaftMessage.PreVoteReply;
import io.quorate.core.raft.RaftMessage.ReadIndex;
import io.quorate.core.raft.RaftMessage.ReadIndexReply;
import io.quorate.core.raft.RaftMessage.Removed;
import io.quorate.core.raft.RaftMessage.RequestVote;
import io.quorate.core.raft.RaftMessage.RequestVoteReply;
import io.quorate.core.raft.RaftMessage.TimeoutNow;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A Raft server (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm",
 * extended version, and Ongaro's thesis). This class adopts higher terms, changes roles, and passes
 * each input to the class that handles it.
 *
 * <p>The engine batches the work of one event loop iteration. At the end of the iteration it emits
 * disk writes, messages and entries to apply, in the order that durability requires.
 */
public final class RaftEngine implements Engine {

    /** A leader steps down if its disk stalls for this many election timeouts. */
    private static final int DISK_TIMEOUTS = 2;

    private final RaftState state;
    private final RaftView view;
    private final Election election;
    private final CommitTracker commitTracker;
    private final Follower follower;
    private final Replication replication;
    private final Reconfiguration reconfiguration;
    private final LeadershipTransfer transfer;
    private final LeaderLease lease;
    private final Reads reads;
    private final ProposalAppender appender;
    private boolean isStarted;

    /**
     * @param self the server's own id; a server that is not a member waits to be added
     * @param recovered its durable state, including the membership as of the last applied entry
     * @param random decides only the election timeouts; seeded by the caller
     */
    public RaftEngine(
            RaftConfig config,
            NodeId self,
            RecoveredState recovered,
            RandomGenerator random,
            LogMemory memory) {
        state = new RaftState(config, self, recovered, memory);
        election = new Election(state, random);
        commitTracker = new CommitTracker(state);
        follower = new Follower(state, commitTracker);
        replication = new Replication(state);
        reconfiguration = new Reconfiguration(state, replication);
        transfer = new LeadershipTransfer(state, replication);
        lease = new LeaderLease(state, replication, transfer);
        reads = new Reads(state, replication, lease, random.nextLong());
        appender = new ProposalAppender(state, transfer);
        view = new RaftView(state, reads);
    }

    @Override
    public long wakeNanos() {
        var alarm = new Alarm(state.nowNanos());
        transfer.arm(alarm);
        commitTracker.arm(alarm);
        state.commitRecorder.arm(alarm);
        reads.arm(alarm);
        if (state.isLeader()) replication.arm(alarm);
        else election.arm(alarm);
        return alarm.nanos();
    }

    @Override
    public EngineView view() {
        return view;
    }

    @Override
    public EngineStatus status() {
        return view.copy(replication);
    }

    @Override
    public List<Effect> step(long nowNanos, Input input) {
        long pausedNanos = isStarted ? nowNanos - state.nowNanos() : 0;
        state.advanceTo(nowNanos);
        if (!isStarted) start();
        if (input instanceof Input.TimeoutSlack(long nanos)) state.slackNanos = nanos;
        if (state.isLeader() && pausedNanos > state.failureTimeoutNanos()) {
            stepDown("it was paused");
        }
        switch (input) {
            case Input.Tick() -> tick();
            case Input.Received(NodeId from, LeadershipCheck.Response response) ->
                    replication.receive(from, response);
            case Input.Received(NodeId from, PeerMessage message) -> receive(from, message);
            case Input.Propose propose -> appender.propose(propose.proposals());
            case Input.Read(long ticket) -> reads.read(ticket);
            case Input.Persisted(long ticket) -> persisted(ticket);
            case Input.Applied(long index) -> applied(index);
            case Input.StateDiscarded() -> commitTracker.stateDiscarded();
            case Input.Fetched(long ticket, List<Entry> entries) -> fetched(ticket, entries);
            case Input.SnapshotEnded it -> replication.snapshotEnded(it.to(), it.base());
            case Input.SnapshotInstalled it -> snapshotInstalled(it.base(), it.members());
            case Input.NodeIdentified it ->
                    reconfiguration.nodeIdentified(it.node(), it.incarnation());
            case Input.ConnectionClosed(NodeId peer) -> connectionClosed(peer);
            case Input.Reconfigure it -> reconfigure(it.request(), it.target());
            case Input.TransferLeadership it -> transfer.begin(it.request(), it.to());
            case Input.Unhealthy(var nodes) -> state.unhealthy = nodes;
            case Input.TimeoutSlack _ -> {}
            case Input.Resign() -> resign();
            case Input.AnnounceCommit() -> state.announcedIndex = state.commitIndex();
            case Input.AllowLeadershipChecks() -> replication.allowLeadershipChecks();
            case Input.GroupCreated() -> election.campaignSoon("the group is new");
            case Input.TurnEnds() -> turnEnds();
        }
        return state.effects.drain();
    }

    private void start() {
        isStarted = true;
        state.leasePromise.begin(state.nowNanos());
        election.start();
        if (state.repair.isUnderWay()) {
            state.effects.note(new Event.HoleFound(state.currentTerm(), state.log.last()));
        }
    }

    private void tick() {
        reads.forwarded.tick(state.nowNanos());
        transfer.tick();
        if (state.isLeader()) checkLeadership();
        if (!election.isDue()) {
            if (election.isOverdue()) clearSilentLeader();
            return;
        }
        reads.forwarded.failAll();
        if (election.preVote()) election.campaign();
    }

    /**
     * Forgets a leader that has gone silent. A node that never campaigns would otherwise redirect
     * its callers to that leader forever.
     */
    private void clearSilentLeader() {
        if (state.isLeader() || state.leader().isEmpty()) return;
        reads.forwarded.failAll();
        state.become(Role.FOLLOWER, Optional.empty());
    }

    /** Steps down if no quorum responds, the disk stalls, or this leader is no longer a voter. */
    private void checkLeadership() {
        long diskTimeout = DISK_TIMEOUTS * state.failureTimeoutNanos();
        if (!replication.isQuorumActive()) {
            stepDown("no quorum answers");
        } else if (state.effects.isDiskStalled(state.nowNanos(), diskTimeout)) {
            stepDown("its disk does not answer");
        } else if (reconfiguration.hasBegun() && reconfiguration.mustStepDown()) {
            transfer.transferAtOnce();
            stepDown("it is not a voter any more");
        }
    }

    private void reconfigure(long request, TargetMembership target) {
        Optional<NodeId> transferee = transfer.transferee();
        if (transferee.isEmpty()) {
            reconfiguration.propose(request, target);
        } else {
            var refusal = new Refusal.TransferInProgress(transferee.get());
            state.effects.add(new Effect.RefuseRequest(request, refusal));
        }
    }

    private void resign() {
        if (!state.isLeader() || !replication.canDecideWithoutSelf()) return;
        stepDown("nobody took over from it");
        election.deferCampaign();
    }

    private void applied(long index) {
        commitTracker.applied(index);
        if (state.isLeader()) transfer.sendTimeoutNowWhenDue();
        if (state.isLeader() && !state.isVoter()) checkLeadership();
    }

    private void persisted(long ticket) {
        state.effects.persisted(ticket);
        state.log.persisted(ticket);
        if (election.persisted()) becomeLeader();
    }

    private void fetched(long ticket, List<Entry> entries) {
        if (commitTracker.fetched(ticket, entries)) return;
        replication.fetched(ticket, entries, reads.rounds.lastRound(), commitTracker.heldByAll());
    }

    private void connectionClosed(NodeId peer) {
        replication.connectionClosed(peer);
        if (!state.isLedBy(peer)) return;
        reads.forwarded.failAll();
        election.campaignSoon("the leader's connection closed");
    }

    private void turnEnds() {
        if (state.isLeader()) {
            commitTracker.advanceAsLeader(replication);
            if (!transfer.isUnderWay()) reconfiguration.turnEnds();
            reads.beginRound();
            replication.turnEnds(reads.rounds.lastRound(), commitTracker.heldByAll());
            reads.confirm();
            transfer.sendTimeoutNowWhenDue();
        } else {
            follower.turnEnds();
            reads.forward();
        }
        state.finishRepair();
        state.flush();
        commitTracker.turnEnds();
    }

    private void receive(NodeId from, PeerMessage message) {
        Optional<String> malformed = MessageValidator.whyMalformed(state, from, message);
        if (malformed.isPresent()) {
            state.effects.note(new Event.MalformedMessage(from, malformed.get()));
        } else if (isOfRemoved(from, message)) {
            respondToRemoved(from, message);
        } else if (message instanceof RaftMessage raft) {
            applyTermRule(from, raft);
            dispatch(from, raft);
        }
    }

    /**
     * Whether a message comes from a removed server. A recovery may keep a replica that the log has
     * removed, in an entry of a new term. So a server is heard if it may have such an entry.
     */
    private boolean isOfRemoved(NodeId from, PeerMessage message) {
        if (!state.memberships.committed().isRemoved(from)
                || state.members().find(from).isPresent()) return false;
        long itsLastTerm =
                switch (message) {
                    case PreVote request -> request.lastLog().term();
                    case RequestVote request -> request.lastLog().term();
                    case AppendEntries request -> request.term();
                    case PeerMessage _ -> 0;
                };
        return itsLastTerm <= state.log.termAt(state.commitIndex());
    }

    /** Answers a removed server's request by telling it of its removal. Ignores other messages. */
    private void respondToRemoved(NodeId from, PeerMessage message) {
        boolean isRequest =
                message instanceof PreVote
                        || message instanceof RequestVote
                        || message instanceof AppendEntries
                        || message instanceof ReadIndex;
        if (isRequest) state.effects.send(from, new Removed(state.currentTerm()));
    }

    /**
     * "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to
     * follower" (Figure 2, all servers).
     */
    private void applyTermRule(NodeId from, RaftMessage message) {
        boolean counts = election.updatesTerm(message);
        if (counts && message.term() > state.currentTerm())
            becomeFollower(message.term(), from.name());
    }

    private void becomeFollower(long term, String who) {
        if (state.isLeader()) stepDown(who + " is in term " + term);
        reads.forwarded.failAll();
        state.enterTerm(term, Optional.empty());
        election.clearLeader();
        state.become(Role.FOLLOWER, Optional.empty());
    }

    /**
     * InstallSnapshot RPC, receiver (Figure 13), from rule 5 on: the snapshot is installed. Its
     * last included entry, {@code base}, is now known to be committed.
     */
    private void snapshotInstalled(LogId base, Members members) {
        InvariantViolation.require(
                base.index() > state.log.appliedIndex(),
                "a snapshot up to %s was installed, and %d is applied",
                base,
                state.log.appliedIndex());
        boolean isSame = state.log.knowsTermAt(base.index());
        isSame = isSame && state.log.termAt(base.index()) == base.term();
        InvariantViolation.require(
                isSame || base.index() > state.commitIndex(),
                "a snapshot up to %s was installed, and another entry is committed there",
                base);
        if (base.term() > state.currentTerm()) becomeFollower(base.term(), "a snapshot");
        state.log.rebase(base);
        state.rebaseMembers(base.index(), members);
        commitTracker.rebased(base.index());
    }

    private void dispatch(NodeId from, RaftMessage message) {
        switch (message) {
            case PreVote request -> election.receive(from, request);
            case PreVoteReply reply -> {
                if (election.receive(from, reply)) election.campaign();
            }
            case RequestVote request -> election.receive(from, request);
            case RequestVoteReply reply -> {
                if (election.receive(from, reply)) becomeLeader();
            }
            case AppendEntries append -> receive(from, append);
            case AppendEntriesReply reply -> {
                if (isOfThisLeadership(reply)) replication.receive(from, reply, lease);
            }
            case ReadIndex request -> reads.receive(from, request);
            case ReadIndexReply reply -> reads.receive(from, reply);
            case TimeoutNow request -> {
                if (election.receiveTimeoutNow(from, request.term())) reads.forwarded.failAll();
            }
            case Removed removed -> {
                if (state.members().find(from).isPresent()) election.markRemoved(from);
            }
        }
    }

    private boolean isOfThisLeadership(AppendEntriesReply reply) {
        return state.isLeader() && reply.term() == state.currentTerm();
    }

    /** Rejects an old term (Figure 2, AppendEntries rule 1), or else follows the sender. */
    private void receive(NodeId from, AppendEntries append) {
        if (append.term() < state.currentTerm()) {
            follower.rejectStaleTerm(from);
            return;
        }
        state.become(Role.FOLLOWER, Optional.of(from));
        transfer.leaderKnown(from);
        election.heardFromLeader();
        follower.receive(from, append);
    }

    /**
     * "Upon election: send initial empty AppendEntries RPCs (heartbeat) to each server" (Figure 2,
     * leaders); a no-op of the new term goes with it (section 8).
     */
    private void becomeLeader() {
        state.become(Role.LEADER, Optional.of(state.self));
        replication.begin();
        long noOpIndex = state.log.lastIndex() + 1;
        reads.begin(noOpIndex);
        lease.begin();
        reconfiguration.begin(noOpIndex);
        state.log.append(Entry.noOp(state.currentTerm(), noOpIndex));
    }

    private void stepDown(String why) {
        state.effects.note(new Event.SteppedDown(state.currentTerm(), why));
        reads.end();
        reconfiguration.end();
        transfer.end();
        replication.end();
        election.clearLeader();
        election.resetTimer();
        state.become(Role.FOLLOWER, Optional.empty());
        state.effects.add(new Effect.LeadershipEnded());
    }
}
