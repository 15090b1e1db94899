package io.quorate.core.raft;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Event;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.Input;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A driver of one engine in memory: a disk that loses what was not synced, a state machine that
 * remembers what it applied. Whoever owns it decides when a write becomes durable, and where
 * messages go.
 */
final class SimulatedServer {

    /** A message that leaves a server. */
    interface Network {
        void send(NodeId from, NodeId to, RaftMessage message);
    }

    /** What an owner may want to see. */
    interface Observer {
        void effect(SimulatedServer server, Effect effect);
    }

    private record PendingWrite(long ticket, List<JournalRecord> records) {}

    private record DeferredSend(long ticket, NodeId to, RaftMessage message) {}

    /** How many writes a hole takes at most. */
    private static final int WRITES_LOST = 24;

    final NodeId id;
    private final RaftConfig config;
    private final Members firstMembers;
    private final RandomGenerator random;
    private final Network network;
    private final Observer observer;

    private Optional<RaftEngine> engine = Optional.empty();
    private long nowNanos;

    private HardState durableHardState = HardState.NONE;
    private final TreeMap<Long, Entry> durableLog = new TreeMap<>();
    private LogId durablyApplied = LogId.NONE;
    private Optional<JournalHole> hole = Optional.empty();

    /** What was durable some writes ago. */
    private final TreeMap<Long, Entry> earlierLog = new TreeMap<>();

    private HardState earlierHardState = HardState.NONE;
    private long writes;
    private final ArrayDeque<PendingWrite> pendingWrites = new ArrayDeque<>();
    private final ArrayDeque<DeferredSend> deferredSends = new ArrayDeque<>();
    private final ArrayDeque<Input> pendingInputs = new ArrayDeque<>();
    private long lastTicket;
    private long nextReadTicket = 1;
    private long nextRequest = 1;

    /** Everything that the state machine has applied, index 1 first; outlives crashes. */
    final List<Entry> applied = new ArrayList<>();

    /** Up to here the journal has dropped entries. */
    private long released;

    private boolean trimsJournal = true;

    SimulatedServer(
            NodeId id,
            RaftConfig config,
            Members firstMembers,
            RandomGenerator random,
            Network network,
            Observer observer) {
        this.id = id;
        this.config = config;
        this.firstMembers = firstMembers;
        this.random = random;
        this.network = network;
        this.observer = observer;
    }

    /** Its journal keeps everything, so that it can bring new members up to date. */
    void keepsAll() {
        trimsJournal = false;
    }

    boolean isUp() {
        return engine.isPresent();
    }

    RaftEngine engine() {
        return engine.orElseThrow();
    }

    HardState durableHardState() {
        return durableHardState;
    }

    NavigableMap<Long, Entry> durableLog() {
        return durableLog;
    }

    boolean isRepairing() {
        return hole.isPresent();
    }

    int pendingWrites() {
        return pendingWrites.size();
    }

    /** Starts from what is durable; the state machine's own durable state is what it applied. */
    void start(long now) {
        nowNanos = now;
        var tail = new ArrayList<>(durableLog.tailMap(durablyApplied.index(), false).values());
        engine =
                Optional.of(
                        new RaftEngine(
                                config,
                                id,
                                EngineValues.withHole(
                                        EngineValues.recovered(
                                                        durableHardState, durablyApplied, tail)
                                                .withMembers(appliedMembers()),
                                        hole),
                                random,
                                EngineValues.memory()));
        turn(now, new Input.Tick());
    }

    /** The membership as the state machine knows it: the last one applied. */
    private Members appliedMembers() {
        for (Entry entry : applied.reversed()) {
            if (entry.kind() == Entry.Kind.MEMBERSHIP) return Members.of(entry);
        }
        return firstMembers;
    }

    /** Everything that was not durable is gone; of the state machine, all after an index. */
    void crash(long durablyAppliedIndex) {
        engine = Optional.empty();
        pendingWrites.clear();
        deferredSends.clear();
        pendingInputs.clear();
        lastTicket = 0;
        while (applied.size() > durablyAppliedIndex) applied.removeLast();
        durablyApplied = applied.isEmpty() ? LogId.NONE : applied.getLast().id();
    }

    /** The disk of a server that is down loses what it wrote last, and reports the hole. */
    void loseRecords() {
        long round = hole.map(JournalHole::round).orElse(0L);
        hole = Optional.of(new JournalHole(Math.max(round, durableHardState.round())));
        durableHardState = earlierHardState;
        durableLog.clear();
        durableLog.putAll(earlierLog);
        while (!applied.isEmpty()
                && !applied.getLast().equals(durableLog.get(durablyApplied.index()))) {
            applied.removeLast();
            durablyApplied = applied.isEmpty() ? LogId.NONE : applied.getLast().id();
        }
    }

    /** Gives the engine inputs as one turn, and does what it asks for. */
    void turn(long now, Input... inputs) {
        nowNanos = now;
        for (Input input : inputs) stepAndDo(input);
        while (!pendingInputs.isEmpty()) stepAndDo(pendingInputs.removeFirst());
        stepAndDo(new Input.TurnEnds());
        // What the turn's end asked for gets its response in a turn of its own.
        if (!pendingInputs.isEmpty()) turn(now);
    }

    private void stepAndDo(Input input) {
        for (Effect effect : engine().step(nowNanos, input)) {
            observer.effect(this, effect);
            perform(effect);
        }
    }

    long read(long now) {
        long ticket = nextReadTicket++;
        turn(now, new Input.Read(ticket));
        return ticket;
    }

    long nextReadTicket() {
        return nextReadTicket;
    }

    long nextRequest() {
        return nextRequest++;
    }

    /** The oldest pending write becomes durable. */
    void persistNext(long now) {
        PendingWrite write = pendingWrites.removeFirst();
        if (writes++ % WRITES_LOST == 0) {
            earlierLog.clear();
            earlierLog.putAll(durableLog);
            earlierHardState = durableHardState;
        }
        for (JournalRecord record : write.records()) makeDurable(record);
        List<DeferredSend> kept = new ArrayList<>();
        while (!deferredSends.isEmpty() && deferredSends.peekFirst().ticket() <= write.ticket()) {
            kept.add(deferredSends.removeFirst());
        }
        for (DeferredSend promise : kept) network.send(id, promise.to(), promise.message());
        turn(now, new Input.Persisted(write.ticket()));
    }

    private void makeDurable(JournalRecord record) {
        switch (record) {
            case JournalRecord.Promised(HardState promise) -> durableHardState = promise;
            case JournalRecord.Written(List<Entry> entries) -> {
                for (Entry entry : entries) durableLog.put(entry.index(), entry);
            }
            case JournalRecord.Rebased(LogId base) -> durableLog.clear();
            case JournalRecord.Reaccepted _, JournalRecord.Learned _, JournalRecord.Superseded _ ->
                    throw new AssertionError("Raft writes " + record);
            case JournalRecord.Committed _ -> {} // Raft has to be safe without it.
            case JournalRecord.Repaired() -> hole = Optional.empty();
            case JournalRecord.Truncated(long from) -> durableLog.tailMap(from, true).clear();
        }
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Send(NodeId to, RaftMessage message) -> network.send(id, to, message);
            case Effect.Send send -> throw new AssertionError("not of Raft: " + send);
            case Effect.SendOnceDurable(long ticket, NodeId to, RaftMessage message) ->
                    deferredSends.add(new DeferredSend(ticket, to, message));
            case Effect.SendOnceDurable send -> throw new AssertionError("not of Raft: " + send);
            case Effect.Persist(long ticket, List<JournalRecord> records) -> {
                if (ticket != lastTicket + 1 || records.isEmpty()) {
                    throw new AssertionError("ticket " + ticket + " after " + lastTicket);
                }
                lastTicket = ticket;
                pendingWrites.add(new PendingWrite(ticket, records));
            }
            case Effect.Apply(List<Entry> entries) -> apply(entries);
            case Effect.FetchEntries(long ticket, long from, long to, int bytesMax) ->
                    pendingInputs.add(new Input.Fetched(ticket, fetch(from, to, bytesMax)));
            case Effect.Released(long index) -> released = Math.max(released, index);
            case Effect.SendSnapshot send ->
                    throw new AssertionError("the journal keeps what any member lacks: " + send);
            case Effect.Placed placed -> {}
            case Effect.LeadershipEnded() -> {}
            case Effect.RefuseProposals refusal -> {}
            case Effect.Reconfigured done -> {}
            case Effect.Transferred done -> {}
            case Effect.RefuseRequest refusal -> {}
            case Effect.ServeRead read -> {}
            case Effect.RefuseRead refusal -> {}
            case Effect.Note(Event event) -> {}
        }
    }

    private void apply(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() != applied.size() + 1) {
                throw new AssertionError(
                        id + " applies " + entry.id() + " after " + applied.size());
            }
            if (!entry.equals(durableLog.get(entry.index()))) {
                throw new AssertionError(id + " applies " + entry.id() + ", not durable here");
            }
            applied.add(entry);
        }
        pendingInputs.add(new Input.Applied(applied.size()));
    }

    private List<Entry> fetch(long from, long to, int bytesMax) {
        var found = new ArrayList<Entry>();
        if (from <= released && trimsJournal) return found;
        long bytes = 0;
        for (long index = from; index <= to; index++) {
            Entry entry = durableLog.get(index);
            if (entry == null) break;
            bytes += entry.bytes();
            if (!found.isEmpty() && bytes > bytesMax) break;
            found.add(entry);
        }
        return found;
    }
}
