package io.quorate.replica.quorum;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.dynamo.Call;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Ledger;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.QuorumMachine;
import io.quorate.core.dynamo.Reply;
import io.quorate.core.dynamo.RingEffect;
import io.quorate.core.dynamo.RingInput;
import io.quorate.core.dynamo.RingLimits;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.dynamo.Surroundings;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Recovered;
import io.quorate.core.store.Store;
import io.quorate.replica.Arrival;
import io.quorate.replica.Failure;
import io.quorate.replica.Resident;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * A node's part in one ring, and the only interpreter of its machine's effects. The machine is made
 * when the store has all entries of past starts. One loop owns the replica.
 */
public final class QuorumResident implements Resident {

    private final NodeId self;
    private final GroupId group;
    private final Ring firstRing;
    private final QuorumPorts ports;
    private final RingLimits limits;
    private final RingMemory memory;
    private final long seed;
    private final RingStore rows;
    private final Flushing flushing;
    private final RingLog log;
    private final Inbox inbox;
    private final Map<Long, Arrival.RingCall> calls = new LinkedHashMap<>();

    /** What the machine must learn when it is made. */
    private final List<RingInput> early = new ArrayList<>();

    private Optional<QuorumMachine> machine = Optional.empty();
    private long lastTicket;
    private long nowNanos;
    private boolean isStopping;

    /**
     * @param ring as the node's directory has it
     * @param recovered what the journal has after {@link RingStore#applied}
     * @param seed a random number, which differs from start to start
     */
    public QuorumResident(
            NodeId self,
            GroupId group,
            Ring ring,
            Store store,
            Recovered recovered,
            QuorumPorts ports,
            RingLimits limits,
            RingMemory memory,
            long seed) {
        this.self = self;
        this.group = group;
        this.firstRing = ring;
        this.ports = ports;
        this.limits = limits;
        this.memory = memory;
        this.seed = seed;
        this.rows = new RingStore(store, limits);
        this.inbox = new Inbox(rows, memory.letters());
        this.flushing = new Flushing(group, ports, limits.flushBytes(), recovered.base());
        this.log = new RingLog(group, store, recovered, ports.durability(), flushing, limits);
        early.add(new RingInput.Told(new Surroundings.RingIs(ring)));
        if (log.hasHole()) early.add(new RingInput.JournalHole());
    }

    /** The newest ring that this node knows. It may be ahead of the node's directory. */
    public Ring ring() {
        return machine.map(QuorumMachine::ring).orElse(firstRing);
    }

    /** A copy that any thread may read. A member that still replays its journal is joining. */
    public RingStatus status() {
        if (machine.isPresent()) return machine.get().status();
        return RingStatus.of(ledger(), Condition.JOINING, List.of(), Collections.emptyMap());
    }

    private Ledger ledger() {
        return rows.ledger().orElseGet(() -> Ledger.first(firstRing, self));
    }

    @Override
    public void turn(long now, Queue<Arrival> arrivals) {
        nowNanos = now;
        if (machine.isEmpty()) recover();
        // In this order, no write gets a time from after a pause that goes unnoticed.
        long wallMillis = ports.wallMillis().getAsLong();
        long waitedNanos = ports.pausedNanos().getAsLong() + inbox.waitedNanos(now);
        step(new RingInput.TurnBegins(wallMillis, waitedNanos));
        for (int left = arrivals.size(); left > 0; left--) take(arrivals.remove());
        if (isStopping) return;
        inbox.work(this::step);
        log.apply(() -> step(new RingInput.Kept()));
        step(new RingInput.TurnEnds());
        flushing.tick(now);
        ports.outbox().flush();
    }

    private void recover() {
        log.apply(() -> {});
        if (!log.hasRecovered()) return;
        machine = Optional.of(new QuorumMachine(self, ledger(), rows, limits, memory, seed));
        early.forEach(this::step);
        early.clear();
    }

    private void take(Arrival arrival) {
        switch (arrival) {
            case Arrival.RingCall call -> call(call);
            case Arrival.Request ofAGroup -> ofAGroup.refuse(new Failure.NoState());
            case Arrival.FromPeer(NodeId from, Letter letter) -> receive(from, letter);
            case Arrival.AroundRing(Surroundings news) -> tell(new RingInput.Told(news));
            case Arrival.Liveness liveness -> {
                tell(new RingInput.Told(new Surroundings.DownAre(List.copyOf(liveness.dead()))));
                liveness.suspects().forEach(suspect -> step(new RingInput.Doubted(suspect)));
            }
            case Arrival.Met _ -> step(new RingInput.Met());
            case Arrival.PeerClosed(NodeId peer) -> step(new RingInput.Doubted(peer));
            case Arrival.Persisted(long ticket) -> log.persisted(ticket);
            case Arrival.Fetched fetched -> log.fetched(fetched.entries());
            case Arrival.JournalRoom(boolean hasRoom) -> {
                if (!hasRoom) flushing.wantAll();
                tell(new RingInput.Room(hasRoom));
            }
            case Arrival.JournalBacklog of -> flushing.catchUp(of.backlog());
            case Arrival.Flushed(LogId durable) -> flushing.flushed(nowNanos, durable);
            case Arrival.DiskStall(boolean isStalled) -> tell(new RingInput.DiskStall(isStalled));
            case Arrival.Drain _ -> tell(new RingInput.Drain());
            case Arrival.Stop _ -> stop();
            case Arrival.Tick _,
                    Arrival.FromPeer _,
                    Arrival.FromShelf _,
                    Arrival.Scrubbed _,
                    Arrival.AskDigests _,
                    Arrival.HistoryRead _,
                    Arrival.OfWatch _ -> {}
        }
    }

    private void call(Arrival.RingCall call) {
        if (isStopping) {
            call.refuse(new Failure.ShuttingDown());
        } else if (machine.isEmpty()) {
            call.refuse(new Failure.NoState());
        } else {
            calls.put(++lastTicket, call);
            inbox.add(nowNanos, new RingInput.Called(lastTicket, call.call()));
        }
    }

    private void receive(NodeId from, Letter letter) {
        if (machine.isPresent() && !isStopping)
            inbox.add(nowNanos, new RingInput.Received(from, letter));
        else letter.refusal().ifPresent(refusal -> ports.outbox().send(group, from, refusal));
    }

    /** For an input that must not be lost. */
    private void tell(RingInput input) {
        if (machine.isEmpty()) early.add(input);
        else step(input);
    }

    private void step(RingInput input) {
        if (machine.isEmpty() || isStopping) return;
        for (RingEffect effect : machine.get().step(nowNanos, input)) {
            switch (effect) {
                case RingEffect.Keep keep -> log.append(keep);
                case RingEffect.Send(NodeId to, Letter letter) ->
                        ports.outbox().send(group, to, letter);
                case RingEffect.Answer(long ticket, Reply reply) ->
                        calls.remove(ticket).answer().replied(reply);
                case RingEffect.Propose(RingChange change) -> ports.directory().accept(change);
                case RingEffect.Note(String sentence) -> ports.notes().accept(sentence);
            }
        }
    }

    private void stop() {
        isStopping = true;
        memory.giveBack();
        String why = "this member is stopping";
        for (Arrival.RingCall open : calls.values()) {
            Reply reply =
                    open.call() instanceof Call.Write
                            ? new Reply.Unknown(why, Optional.empty())
                            : new Reply.Refused(Reply.Reason.SHUTTING_DOWN, why);
            open.answer().replied(reply);
        }
        calls.clear();
    }

    @Override
    public long wakeNanos() {
        var alarm = new Alarm(nowNanos);
        if (isStopping) return alarm.nanos();
        if (machine.isPresent()) machine.get().arm(alarm);
        else if (log.hasRecovered()) alarm.atOnce();
        inbox.arm(alarm);
        log.arm(alarm);
        flushing.arm(alarm);
        return alarm.nanos();
    }

    /** During a graceful shutdown, what it owes other members counts as one more. */
    @Override
    public int requestsInFlight() {
        boolean isDraining = !isStopping && machine.filter(QuorumMachine::isDraining).isPresent();
        return calls.size() + (isDraining ? 1 : 0);
    }

    @Override
    public void refuse(Arrival.Request request) {
        request.refuse(new Failure.Overloaded("mailbox"));
    }
}
