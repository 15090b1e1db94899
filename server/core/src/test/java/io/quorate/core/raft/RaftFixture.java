package io.quorate.core.raft;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.engine.TargetMembership;
import io.quorate.core.raft.RaftMessage.AppendEntries;
import io.quorate.core.raft.RaftMessage.AppendEntriesReply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A test fixture for one Raft server, n1: a test brings it into a state, and then checks its
 * effects. Each input is a turn of its own; the effects come back whole, as {@link EffectText}
 * writes them.
 */
final class RaftFixture {

    static final long MILLISECOND = 1_000_000;

    /** The shares of another group on the same node. */
    final LogMemory neighbour = EngineValues.memory();

    private final RaftEngine engine;
    private long nowNanos;
    private long lastTicket;
    private long nextRequest = 1;

    private RaftFixture(
            int voters, int learners, int self, RaftConfig config, RecoveredState recovered) {
        this(voters, learners, self, config, recovered, MILLISECOND);
    }

    private RaftFixture(
            int voters,
            int learners,
            int self,
            RaftConfig config,
            RecoveredState recovered,
            long startNanos) {
        nowNanos = startNanos;
        var voterIds = new TreeSet<NodeId>();
        var learnerIds = new TreeSet<NodeId>();
        for (int i = 1; i <= voters + learners; i++)
            (i <= voters ? voterIds : learnerIds).add(n(i));
        engine =
                new RaftEngine(
                        config,
                        n(self),
                        recovered.withMembers(Members.withoutAddresses(voterIds, learnerIds)),
                        new SplittableRandom(7),
                        neighbour.newShares());
        run(new Input.Tick());
    }

    static NodeId n(int number) {
        return new NodeId("n" + number);
    }

    /** n1 of three, in this term, with entries of these terms, all durable and none committed. */
    static RaftFixture follower(long term, long... entryTerms) {
        return of(3, term, entryTerms);
    }

    /** The same among so many voters. */
    static RaftFixture of(int voters, long term, long... entryTerms) {
        return new RaftFixture(voters, 0, 1, RaftConfig.defaults(), recovered(term, entryTerms));
    }

    /** n3, a learner beside the voters n1 and n2. */
    static RaftFixture learner(long term, long... entryTerms) {
        return new RaftFixture(2, 1, 3, RaftConfig.defaults(), recovered(term, entryTerms));
    }

    /** One that has been running with these settings before. */
    static RaftFixture with(RaftConfig config, long term, long... entryTerms) {
        long leasePromiseNanos = config.isLeaseOn() ? config.electionTimeoutNanos() : 0;
        var promise = new HardState(term, Optional.empty(), leasePromiseNanos);
        return started(config, promise, entryTerms);
    }

    /** One whose clock begins an hour below zero, as {@link System#nanoTime} may. */
    static RaftFixture belowZero(RaftConfig config, long term) {
        var promise = new HardState(term, Optional.empty(), config.electionTimeoutNanos());
        var recovered = EngineValues.recovered(promise, LogId.NONE, List.of());
        return new RaftFixture(3, 0, 1, config, recovered, -3_600_000 * MILLISECOND);
    }

    /** One that starts with these settings, and this promise on its disk. */
    static RaftFixture started(RaftConfig config, HardState promise, long... entryTerms) {
        return new RaftFixture(
                3,
                0,
                1,
                config,
                EngineValues.recovered(promise, LogId.NONE, entries(0, entryTerms)));
    }

    /** n1 of three, which leads in this term with a durable no-op after the given entries. */
    static RaftFixture leader(long term, long... entryTerms) {
        return follower(term - 1, entryTerms).elected();
    }

    /** Restarts from what a server had made durable, its state machine from an applied entry. */
    static RaftFixture restarted(HardState promise, LogId base, Entry... tail) {
        return new RaftFixture(
                3,
                0,
                1,
                RaftConfig.defaults(),
                EngineValues.recovered(promise, base, List.of(tail)));
    }

    /** Restarts from what a journal and a state machine gave. */
    static RaftFixture restarted(RecoveredState recovered) {
        return new RaftFixture(3, 0, 1, RaftConfig.defaults(), recovered);
    }

    /** n4, which was added to n1, n2 and n3 by an entry, restarts. */
    static RaftFixture addedAndRestarted(RecoveredState recovered) {
        return new RaftFixture(3, 0, 4, RaftConfig.defaults(), recovered);
    }

    private static RecoveredState recovered(long term, long... entryTerms) {
        return EngineValues.recovered(
                new HardState(term, Optional.empty()), LogId.NONE, entries(0, entryTerms));
    }

    /** Entries of these terms after an index, with the commands a, b, ... after it. */
    static List<Entry> entries(long prevIndex, long... terms) {
        var entries = new ArrayList<Entry>();
        for (long term : terms) {
            long index = prevIndex + 1 + entries.size();
            entries.add(Entry.command(term, index, Bytes.utf8("c" + index)));
        }
        return entries;
    }

    /** AppendEntries without a round, from the beginning of what its parts say. */
    static AppendEntries append(
            long term, long prevTerm, long prevIndex, long leaderCommit, long... entryTerms) {
        return new AppendEntries(
                term,
                new LogId(prevTerm, prevIndex),
                entries(prevIndex, entryTerms),
                leaderCommit,
                0,
                0);
    }

    static AppendEntriesReply matched(long term, long matchIndex) {
        return AppendEntriesReply.success(term, matchIndex, 0);
    }

    /** Becomes leader of the next term by the votes of all; its first entry becomes durable. */
    RaftFixture elected() {
        long term = status().round() + 1;
        ticks(600);
        for (int i = 2; i <= 3; i++) receives(i, new RaftMessage.PreVoteReply(term, true));
        persisted();
        for (int i = 2; i <= 3; i++) receives(i, new RaftMessage.RequestVoteReply(term, true));
        persisted();
        if (status().role() != EngineStatus.Role.LEADER) throw new AssertionError(status());
        return this;
    }

    /** The same among five, up to the commit of its first entry. */
    RaftFixture elected5() {
        ticks(600);
        for (int i = 2; i <= 3; i++) receives(i, new RaftMessage.PreVoteReply(2, true));
        persisted();
        for (int i = 2; i <= 3; i++) receives(i, new RaftMessage.RequestVoteReply(2, true));
        persisted();
        for (int i = 2; i <= 3; i++) receives(i, matched(2, 1));
        applied(1);
        return this;
    }

    boolean awaitsReadRound(long round) {
        return engine.view().awaitsReadRound(round);
    }

    EngineStatus status() {
        return engine.status();
    }

    List<String> receives(int from, RaftMessage message) {
        return run(new Input.Received(n(from), message));
    }

    /** All at once, as one turn. */
    List<String> receivesInATurn(int from, RaftMessage... messages) {
        return run(
                Arrays.stream(messages)
                        .map(message -> (Input) new Input.Received(n(from), message))
                        .toArray(Input[]::new));
    }

    /** Everything that was submitted to the disk becomes durable. */
    List<String> persisted() {
        return persisted(lastTicket);
    }

    List<String> persisted(long ticket) {
        return run(new Input.Persisted(ticket));
    }

    List<String> applied(long index) {
        return run(new Input.Applied(index));
    }

    List<String> proposes(String... commands) {
        return run(propose(commands));
    }

    Input propose(String... commands) {
        return new Input.Propose(
                Stream.of(commands)
                        .map(command -> new Proposal(nextRequest++, Bytes.utf8(command)))
                        .toList());
    }

    /** Somebody wants these voters, under request 77. */
    List<String> reconfigures(int... voters) {
        return run(new Input.Reconfigure(77, target(voters)));
    }

    /** Somebody gives a voter another address, under request 77. */
    List<String> moves(int voter, String address) {
        var addresses = new TreeMap<>(status().members().target().voters());
        addresses.put(n(voter), address);
        return run(new Input.Reconfigure(77, new TargetMembership(addresses, new TreeMap<>())));
    }

    static TargetMembership target(int... voters) {
        var addresses = new TreeMap<NodeId, String>();
        for (int voter : voters) addresses.put(n(voter), "");
        return new TargetMembership(addresses, new TreeMap<>());
    }

    /** Somebody wants another leader, under request 78. */
    List<String> transfers(int to) {
        return run(new Input.TransferLeadership(78, Optional.of(n(to))));
    }

    List<String> transfersToAny() {
        return run(new Input.TransferLeadership(78, Optional.empty()));
    }

    List<String> resigns() {
        return run(new Input.Resign());
    }

    List<String> reads(long ticket) {
        return run(new Input.Read(ticket));
    }

    List<String> fetched(long ticket, List<Entry> entries) {
        return run(new Input.Fetched(ticket, entries));
    }

    /** What became of the snapshot that a member was to get. */
    List<String> snapshotEnded(int to, Optional<LogId> base) {
        return run(new Input.SnapshotEnded(n(to), base));
    }

    /** The state machine takes nothing more until a snapshot replaces it. */
    List<String> discardsState() {
        return run(new Input.StateDiscarded());
    }

    List<String> snapshotInstalled(long term, long index) {
        return snapshotInstalled(term, index, Members.NONE);
    }

    List<String> snapshotInstalled(long term, long index, Members members) {
        return run(new Input.SnapshotInstalled(new LogId(term, index), members));
    }

    /** A node reports its incarnation. */
    List<String> identifies(int node, long incarnation) {
        return run(new Input.NodeIdentified(n(node), incarnation));
    }

    List<String> closed(int peer) {
        return run(new Input.ConnectionClosed(n(peer)));
    }

    /** So many milliseconds pass. */
    void passes(long millis) {
        nowNanos += millis * MILLISECOND;
    }

    /** So many milliseconds pass, and then a tick comes. */
    List<String> ticks(long millis) {
        passes(millis);
        return run(new Input.Tick());
    }

    /** How long the server sleeps from now on, in milliseconds, rounded up. */
    long sleepMillis() {
        return Math.ceilDiv(engine.wakeNanos() - nowNanos, MILLISECOND);
    }

    /** It gets the tick that it has asked for. */
    List<String> wakes() {
        return ticks(sleepMillis());
    }

    /** A turn of these inputs. */
    List<String> run(Input... inputs) {
        var effects = new ArrayList<Effect>();
        for (Input input : inputs) effects.addAll(engine.step(nowNanos, input));
        effects.addAll(engine.step(nowNanos, new Input.TurnEnds()));
        for (Effect effect : effects) {
            if (effect instanceof Effect.Persist(long ticket, var records)) lastTicket = ticket;
        }
        return EffectText.of(effects);
    }

    /** n1 of three voters, beside the learner n4. */
    static RaftFixture besideLearner(long term) {
        return new RaftFixture(3, 1, 1, RaftConfig.defaults(), recovered(term));
    }
}
