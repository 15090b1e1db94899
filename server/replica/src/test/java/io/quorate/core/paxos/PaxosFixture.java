package io.quorate.core.paxos;

import io.quorate.core.Bytes;
import io.quorate.core.EngineFactory;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembershipChange;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Proposal;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.paxos.message.PaxosMessage.Accept;
import io.quorate.core.paxos.message.PaxosMessage.Accepted;
import io.quorate.core.paxos.message.PaxosMessage.Poll;
import io.quorate.core.paxos.message.PaxosMessage.PollReply;
import io.quorate.core.paxos.message.PaxosMessage.Promise;
import io.quorate.core.paxos.slot.SlotRange;
import io.quorate.core.paxos.slot.VoteRun;
import io.quorate.core.paxos.synod.Vote;
import io.quorate.core.raft.RaftConfig;
import io.quorate.replica.journal.GroupAppend;
import io.quorate.replica.journal.Journal;
import io.quorate.replica.journal.JournalCorruptException;
import io.quorate.replica.journal.JournalLimits;
import io.quorate.replica.journal.JournalVersionException;
import io.quorate.replica.journal.MemoryDisk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A test fixture for one engine over the real journal and a disk in memory. A test plays its peers,
 * or a {@link PaxosCluster} does.
 */
public final class PaxosFixture {

    private static final long MILLISECOND = 1_000_000;
    private static final JournalLimits JOURNAL = new JournalLimits(128 << 10, 32 << 10);

    final NodeId id;
    final List<Effect> effects = new ArrayList<>();
    final List<Entry> applied = new ArrayList<>();

    /** The messages that it has sent. */
    final List<Effect.Send> sent = new ArrayList<>();

    final List<Input> inbox = new ArrayList<>();
    boolean isDiskStuck;
    int syncs;
    private final EngineKind kind;
    private final RaftConfig config;
    private final Members first;
    private MemoryDisk disk = new MemoryDisk(1);
    private final List<Effect> waitingForDisk = new ArrayList<>();
    private Journal journal;
    private Engine engine;
    private LogId base = LogId.NONE;
    private long nowNanos;
    private long lastRequest;

    PaxosFixture(EngineKind kind, RaftConfig config, NodeId id, Members first) {
        this.kind = kind;
        this.config = config;
        this.id = id;
        this.first = first;
        restart();
    }

    /** n1 of so many voters under Paxos. */
    static PaxosFixture among(int count) {
        return of(RaftConfig.defaults(), voters(count));
    }

    static PaxosFixture of(RaftConfig config, Members members) {
        return new PaxosFixture(EngineKind.PAXOS, config, n(1), members);
    }

    static NodeId n(int number) {
        return new NodeId("n" + number);
    }

    static Members voters(int count) {
        return Members.withoutAddresses(
                IntStream.rangeClosed(1, count).mapToObj(PaxosFixture::n).toList(), List.of());
    }

    /** A command that names its origin and its slot. */
    static Entry value(long origin, long slot) {
        return Entry.command(origin, slot, Bytes.utf8(origin + "/" + slot));
    }

    static Accept accept(long round, long learned, Entry... values) {
        return new Accept(round, List.of(values), learned, 0, 0, 0);
    }

    public static Accepted accepted(long round, long first, long last) {
        return new Accepted(round, List.of(new SlotRange(first, last)), 0, 0, 0, 0);
    }

    static Promise promise(long round, VoteRun... runs) {
        return new Promise(round, 1, 0, List.of(runs), false);
    }

    static VoteRun run(long first, long last, long round, long origin) {
        return new VoteRun(new SlotRange(first, last), new Vote(round, origin));
    }

    /** The power fails, and comes back. The state machine is that of the last snapshot. */
    void restart() {
        restartWith(Optional.empty());
    }

    /** Returns an action that restarts this member without what it has written since this call. */
    Runnable cutOfLaterBatches() {
        MemoryDisk earlier = disk.copy(1);
        return () -> {
            disk = earlier;
            restart();
        };
    }

    void restartWith(Optional<JournalHole> hole) {
        disk.losePower(MemoryDisk.Surviving.NOTHING);
        waitingForDisk.clear();
        inbox.clear();
        applied.clear();
        isDiskStuck = false;
        try {
            journal = Journal.open(disk, JOURNAL);
            RecoveredState found =
                    EngineValues.withHole(
                            journal.recovered(GroupId.FIRST, base).withMembers(first), hole);
            engine =
                    EngineFactory.create(
                            kind,
                            config,
                            id,
                            found,
                            new SplittableRandom(id.hashCode()),
                            EngineValues.memory());
        } catch (IOException | JournalCorruptException | JournalVersionException failed) {
            throw new AssertionError(failed);
        }
        takes(new Input.Tick());
    }

    EngineStatus status() {
        return engine.status();
    }

    boolean leads() {
        return engine.view().leads();
    }

    long learned() {
        return engine.view().commitIndex();
    }

    /** The effects of one kind so far. */
    <T extends Effect> List<T> effectsOf(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The messages of one kind that have left for a node. */
    <T> List<T> sentTo(int node, Class<T> type) {
        return sent.stream()
                .filter(it -> it.to().equals(n(node)))
                .map(Effect.Send::message)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** The values that it has proposed to n2. */
    List<Entry> proposed() {
        return sentTo(2, Accept.class).stream()
                .flatMap(it -> it.values().stream())
                .distinct()
                .toList();
    }

    /** Takes a message, and returns all that leaves until the disk has caught up. */
    List<PeerMessage> receives(int from, PeerMessage message) {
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

    void reconfigures(MembershipChange change) {
        var result = (MembershipChange.Result.Valid) change.from(status().members());
        takes(new Input.Reconfigure(++lastRequest, result.target()));
    }

    /** Waits until it polls, and returns after how many milliseconds. */
    int awaitPoll() {
        sent.clear();
        for (int millis = 1; millis < 2_000; millis++) {
            pass(1);
            if (!sentTo(2, Poll.class).isEmpty()) return millis;
        }
        throw new AssertionError("it never polls");
    }

    /** Wins a poll among voters that have promised round 8, and returns the round of its ballot. */
    long campaigns() {
        awaitPoll();
        long attempt = sentTo(2, Poll.class).getLast().attempt();
        for (int i = 2; i <= status().members().voters().size(); i++)
            receives(i, new PollReply(attempt, true, 8, 0));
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
            if (!isDiskStuck) sync();
        } catch (IOException | JournalCorruptException failed) {
            throw new AssertionError(failed);
        }
    }

    private void step(Input input) throws IOException, JournalCorruptException {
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

    private void sync() throws IOException {
        for (Effect effect : waitingForDisk) {
            if (effect instanceof Effect.SendOnceDurable it)
                sent.add(new Effect.Send(it.to(), it.message()));
            if (effect instanceof Effect.Persist it) {
                journal.write(List.of(new GroupAppend(GroupId.FIRST, it.records())));
                inbox.add(new Input.Persisted(it.ticket()));
                syncs++;
            }
        }
        waitingForDisk.clear();
    }
}
