package io.quorate.core.paxos;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Hole;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogMemory;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.Recovered;
import io.quorate.core.paxos.PaxosMessage.Accept;
import io.quorate.core.paxos.PaxosMessage.Accepted;
import io.quorate.core.paxos.PaxosMessage.Poll;
import io.quorate.core.paxos.PaxosMessage.PollReply;
import io.quorate.core.paxos.PaxosMessage.Promise;
import io.quorate.core.raft.RaftConfig;
import io.quorate.replica.journal.Append;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalDamaged;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalNewer;
import io.quorate.replica.journal.MemoryDisk;
import io.quorate.simulation.Engines;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A test fixture for one engine over the real journal and a disk in memory. A test plays its peers, or a {@link
 * Parliament} does.
 */
final class Legislator {

    private static final long MILLISECOND = 1_000_000;
    private static final JournalLimits JOURNAL = new JournalLimits(128 << 10, 32 << 10);

    final NodeId id;
    final List<Effect> effects = new ArrayList<>();
    final List<Entry> applied = new ArrayList<>();

    /** The messages that it has sent. */
    final List<Effect.Send> sent = new ArrayList<>();

    final List<Input> inbox = new ArrayList<>();
    boolean isDiskStuck;
    int forces;
    private final EngineKind kind;
    private final RaftConfig config;
    private final Members first;
    private final MemoryDisk disk = new MemoryDisk(1);
    private final List<Effect> waitingForDisk = new ArrayList<>();
    private Journal journal;
    private Engine engine;
    private LogId base = LogId.NONE;
    private long nowNanos;
    private long lastRequest;

    Legislator(EngineKind kind, RaftConfig config, NodeId id, Members first) {
        this.kind = kind;
        this.config = config;
        this.id = id;
        this.first = first;
        restart();
    }

    /** n1 of so many voters under Paxos. */
    static Legislator among(int count) {
        return of(RaftConfig.defaults(), voters(count));
    }

    static Legislator of(RaftConfig config, Members members) {
        return new Legislator(EngineKind.PAXOS, config, n(1), members);
    }

    static NodeId n(int number) {
        return new NodeId("n" + number);
    }

    static Members voters(int count) {
        return Members.withoutAddresses(
                IntStream.rangeClosed(1, count).mapToObj(Legislator::n).toList(), List.of());
    }

    /** A command that names its origin and its slot. */
    static Entry value(long origin, long slot) {
        return Entry.command(origin, slot, Bytes.utf8(origin + "/" + slot));
    }

    static Accept accept(long round, long learned, Entry... values) {
        return new Accept(round, List.of(values), learned, 0, 0, 0);
    }

    static Accepted accepted(long round, long first, long last) {
        return new Accepted(round, List.of(new Span(first, last)), 0, 0, 0, 0);
    }

    static Promise promise(long round, Run... runs) {
        return new Promise(round, 1, 0, List.of(runs), false);
    }

    static Run run(long first, long last, long round, long origin) {
        return new Run(new Span(first, last), new Vote(round, origin));
    }

    /** The power fails, and comes back. The state machine is that of the last snapshot. */
    void restart() {
        restartWith(Optional.empty());
    }

    void restartWith(Optional<Hole> hole) {
        disk.losePower(MemoryDisk.Kept.NOTHING);
        waitingForDisk.clear();
        inbox.clear();
        applied.clear();
        isDiskStuck = false;
        try {
            journal = Journal.open(disk, JOURNAL);
            Recovered found =
                    journal.recovered(GroupId.FIRST, base).withMembers(first).withHole(hole);
            engine =
                    Engines.make(
                            kind,
                            config,
                            id,
                            found,
                            new SplittableRandom(id.hashCode()),
                            LogMemory.defaults());
        } catch (IOException | JournalDamaged | JournalNewer failed) {
            throw new AssertionError(failed);
        }
        takes(new Input.Tick());
    }

    EngineStatus status() {
        return engine.status();
    }

    boolean leads() {
        return engine.bearings().leads();
    }

    long learned() {
        return engine.bearings().commitIndex();
    }

    /** The effects of one kind so far. */
    <T extends Effect> List<T> did(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The messages of one kind that have left for a node. */
    <T> List<T> told(int node, Class<T> type) {
        return sent.stream()
                .filter(it -> it.to().equals(n(node)))
                .map(Effect.Send::message)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** The values that it has proposed to n2. */
    List<Entry> proposed() {
        return told(2, Accept.class).stream()
                .flatMap(it -> it.values().stream())
                .distinct()
                .toList();
    }

    /** Takes a message, and returns all that leaves until the disk has caught up. */
    List<PeerMessage> hears(int from, PeerMessage message) {
        return takes(new Input.Received(n(from), message));
    }

    List<PeerMessage> takes(Input input) {
        int before = sent.size();
        inbox.add(input);
        while (!inbox.isEmpty()) turn();
        return sent.subList(before, sent.size()).stream().map(Effect.Send::message).toList();
    }

    void installs(LogId snapshot) {
        base = snapshot;
        takes(new Input.SnapshotInstalled(snapshot, Members.NONE));
    }

    /** So many commands come in its next turn. */
    void offer(int commands) {
        inbox.add(
                new Input.Propose(
                        Stream.generate(() -> new Proposal(++lastRequest, Bytes.utf8("c")))
                                .limit(commands)
                                .toList()));
    }

    void asks(MembershipChange change) {
        var aim = (MembershipChange.Aim.At) change.from(status().members());
        takes(new Input.Reconfigure(++lastRequest, aim.target()));
    }

    /** Waits until it polls, and returns after how many milliseconds. */
    int awaitPoll() {
        sent.clear();
        for (int millis = 1; millis < 2_000; millis++) {
            pass(1);
            if (!told(2, Poll.class).isEmpty()) return millis;
        }
        throw new AssertionError("it never polls");
    }

    /** Wins a poll among voters that have promised round 8, and returns the round of its ballot. */
    long campaigns() {
        awaitPoll();
        long attempt = told(2, Poll.class).getLast().attempt();
        for (int i = 2; i <= status().members().voters().size(); i++)
            hears(i, new PollReply(attempt, true, 8, 0));
        return status().round();
    }

    /** Each millisecond has one turn, and each write takes until the next. */
    void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            nowNanos += MILLISECOND;
            if (nowNanos >= engine.wakeNanos()) inbox.add(new Input.Tick());
            if (!inbox.isEmpty() || !waitingForDisk.isEmpty()) turn();
        }
    }

    /** The process is paused. */
    void pause(int millis) {
        nowNanos += millis * MILLISECOND;
    }

    private void turn() {
        List<Input> inputs = List.copyOf(inbox);
        inbox.clear();
        int before = applied.size();
        try {
            for (Input input : inputs) step(input);
            step(new Input.TurnEnds());
            if (applied.size() > before) step(new Input.Applied(applied.getLast().index()));
            if (!isDiskStuck) force();
        } catch (IOException | JournalDamaged failed) {
            throw new AssertionError(failed);
        }
    }

    private void step(Input input) throws IOException, JournalDamaged {
        for (Effect effect : engine.step(nowNanos, input)) {
            effects.add(effect);
            switch (effect) {
                case Effect.Send send -> sent.add(send);
                case Effect.Persist _, Effect.SendOnceDurable _ -> waitingForDisk.add(effect);
                case Effect.Apply apply -> applied.addAll(apply.entries());
                case Effect.FetchEntries it ->
                        inbox.add(
                                new Input.Fetched(
                                        it.ticket(),
                                        journal.read(
                                                GroupId.FIRST, it.from(), it.to(), it.bytesMax())));
                default -> {}
            }
        }
    }

    private void force() throws IOException {
        for (Effect effect : waitingForDisk) {
            if (effect instanceof Effect.SendOnceDurable it)
                sent.add(new Effect.Send(it.to(), it.message()));
            if (effect instanceof Effect.Persist it) {
                journal.write(List.of(new Append(GroupId.FIRST, it.records())));
                inbox.add(new Input.Persisted(it.ticket()));
                forces++;
            }
        }
        waitingForDisk.clear();
    }
}
