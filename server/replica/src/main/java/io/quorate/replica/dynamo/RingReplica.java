package io.quorate.replica.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.dynamo.RingMachine;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingInput;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.row.LatestCache;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreDamagedException;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.ReplicaInput;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * This node's replica of one ring (quorum keyspace). It drives the ring's state machine and
 * executes its effects. The state machine is created once the journal has been replayed into the
 * store. If the store is damaged, the replica stops, and its node repairs it by a {@link
 * RingSalvage}. Confined to one event loop.
 */
public final class RingReplica implements GroupReplica {

    private final NodeId self;
    private final Ring firstRing;
    private final RingPorts ports;
    private final RingLimits limits;
    private final RingMemory memory;
    private final long seed;
    private final Store store;
    private final RingStore rows;
    private final RingFlusher flusher;
    private final RingLog log;
    private final RingInbox inbox;
    private final RingOutbox outbox;
    private final Map<Long, ReplicaInput.RingCall> calls = new LinkedHashMap<>();

    /** Inputs that arrived during journal replay, before the state machine was created. */
    private final List<RingInput> earlyInputs = new ArrayList<>();

    private Optional<RingMachine> machine = Optional.empty();
    private long lastTicket;
    private long nowNanos;
    private boolean isStopping;

    /**
     * @param ring the ring configuration in this node's keyspace directory
     * @param recovered the journal's entries after {@link RingStore#applied}
     * @param seed a random number, which differs from start to start
     */
    public RingReplica(
            NodeId self,
            GroupId group,
            Ring ring,
            Store store,
            RecoveredState recovered,
            RingPorts ports,
            RingLimits limits,
            RingMemory memory,
            LatestCache sharedCache,
            long seed) {
        this.self = self;
        this.firstRing = ring;
        this.ports = ports;
        this.limits = limits;
        this.memory = memory;
        this.seed = seed;
        this.store = store;
        this.rows = new RingStore(store, limits, Optional.of(sharedCache.newSharedCache()));
        this.inbox = new RingInbox(rows, memory.inbox());
        this.outbox = new RingOutbox(group, ports.outbox());
        this.flusher = new RingFlusher(group, ports, limits.flushBytes(), recovered.base());
        this.log = new RingLog(group, store, rows, recovered, ports.journal(), flusher, limits);
        earlyInputs.add(new RingInput.ClusterChanged(new ClusterUpdate.RingChanged(ring)));
        if (recovered.hole().isPresent()) earlyInputs.add(new RingInput.JournalHole());
    }

    /** The newest known ring configuration. It may be ahead of the node's keyspace directory. */
    public Ring ring() {
        return machine.map(RingMachine::ring).orElse(firstRing);
    }

    /** The status, as a copy that any thread may read. It is JOINING during journal replay. */
    public RingStatus status() {
        boolean isDamaged = store.damage().isPresent();
        if (machine.isPresent() && !isDamaged) return machine.get().status();
        ReplicaCondition condition =
                isDamaged ? ReplicaCondition.DAMAGED : ReplicaCondition.JOINING;
        return RingStatus.of(
                readableMetadata(), condition, false, List.of(), Collections.emptyMap());
    }

    /** How often this replica has found that it lost data. It answers also if its store is gone. */
    public long losses() {
        return machine.map(its -> its.status().counts().get(RingStatus.Count.LOSSES)).orElse(0L);
    }

    private RingMetadata readableMetadata() {
        try {
            return metadata();
        } catch (StoreDamagedException damaged) {
            return RingMetadata.initial(ring(), self);
        }
    }

    /** The entry after which the journal has all entries. It is fixed once the store is damaged. */
    public long durableIndex() {
        return flusher.durableIndex();
    }

    private RingMetadata metadata() {
        return rows.metadata().orElseGet(() -> RingMetadata.initial(firstRing, self));
    }

    @Override
    public void turn(long now, Queue<ReplicaInput> inputs) {
        nowNanos = now;
        try {
            if (store.damage().isEmpty()) run(now, inputs);
        } catch (StoreDamagedException damaged) {
            store.markDamaged(damaged.getMessage());
        }
        if (store.damage().isPresent()) refuseAll(inputs);
    }

    /** Stops a replica whose store is damaged, and fails its open and waiting calls. */
    private void refuseAll(Queue<ReplicaInput> inputs) {
        if (!isStopping) stop("this member's store is damaged");
        for (ReplicaInput input = inputs.poll(); input != null; input = inputs.poll()) {
            if (input instanceof ReplicaInput.RingCall call)
                call.refuse(new Failure.StateCorrupt());
            else if (!(input instanceof ReplicaInput.Flushed)) handle(input);
        }
        outbox.flush();
    }

    private void run(long now, Queue<ReplicaInput> inputs) {
        if (machine.isEmpty()) recover();
        // Read the clock first, then check for a process pause. In the other order, a pause between
        // the two steps would go unnoticed, and writes that arrived before the pause would get
        // timestamps from after it.
        ClockReading time = ports.clock().get();
        long waitedNanos = ports.pausedNanos().getAsLong() + inbox.waitedNanos(now);
        step(new RingInput.TurnBegins(time, waitedNanos));
        for (int left = inputs.size(); left > 0; left--) handle(inputs.remove());
        if (isStopping) return;
        inbox.drain(this::step);
        log.apply(() -> step(new RingInput.Persisted()));
        step(new RingInput.TurnEnds());
        flusher.tick(now);
        outbox.flush();
    }

    private void recover() {
        log.apply(() -> {});
        if (!log.hasRecovered()) return;
        if (log.takeSalvageMark()) earlyInputs.add(new RingInput.StoreSalvaged());
        machine = Optional.of(new RingMachine(self, metadata(), rows, limits, memory, seed));
        earlyInputs.forEach(this::step);
        earlyInputs.clear();
    }

    private void handle(ReplicaInput input) {

        switch (input) {
            case ReplicaInput.RingCall call -> call(call);
            case ReplicaInput.FromPeer peer -> {
                if (peer.message() instanceof RingEnvelope envelope)
                    envelope.unbatched().forEach(part -> receive(peer.from(), part));
            }
            case ReplicaInput.PeerConnected _ -> step(new RingInput.PeerConnected());
            case ReplicaInput.PeerClosed(NodeId peer) -> step(new RingInput.PeerSuspected(peer));
            case ReplicaInput.Persisted(long ticket) -> log.onPersisted(ticket);
            case ReplicaInput.Fetched fetched -> log.onFetched(fetched.entries());
            case ReplicaInput.JournalSpace(boolean hasSpace) -> {
                if (!hasSpace) flusher.requestFullFlush();
                deliver(new RingInput.JournalSpace(hasSpace));
            }
            case ReplicaInput.JournalBacklog of -> flusher.catchUp(of.backlog());
            case ReplicaInput.Flushed(LogId durable) -> flusher.onFlushed(nowNanos, durable);
            case ReplicaInput.DiskStall(boolean isStalled) ->
                    deliver(new RingInput.DiskStall(isStalled));
            case ReplicaInput.Drain _ -> deliver(new RingInput.Drain());
            case ReplicaInput.Stop _ ->
                    stop("this member is stopping, or the keyspace was deleted");
            case ReplicaInput.Tick _ -> {} // Every turn checks the timers.

            case ReplicaInput.RingUpdate(ClusterUpdate update) -> {
                if (update instanceof ClusterUpdate.VersionChanged(int version))
                    outbox.setClusterVersion(version);
                deliver(new RingInput.ClusterChanged(update));
            }
            case ReplicaInput.Liveness liveness -> {
                var down = new ClusterUpdate.DownChanged(List.copyOf(liveness.dead()));
                deliver(new RingInput.ClusterChanged(down));
                liveness.suspects().forEach(suspect -> step(new RingInput.PeerSuspected(suspect)));
            }
            case ReplicaInput.ForGroup other -> other.discard();
        }
    }

    private void call(ReplicaInput.RingCall call) {
        if (isStopping) {
            call.refuse(new Failure.ShuttingDown());
        } else if (machine.isEmpty()) {
            call.refuse(new Failure.NoState());
        } else {
            calls.put(++lastTicket, call);
            inbox.add(nowNanos, new RingInput.ClientRequest(lastTicket, call.call()));
        }
    }

    private void receive(NodeId from, RingEnvelope envelope) {
        if (machine.isPresent() && !isStopping)
            inbox.add(nowNanos, new RingInput.Received(from, envelope));
        else envelope.refusal().ifPresent(refusal -> outbox.send(from, refusal));
    }

    /** Delivers an input to the state machine, or keeps it until the machine exists. */
    private void deliver(RingInput input) {
        if (machine.isEmpty() && !isStopping) earlyInputs.add(input);
        else step(input);
    }

    private void step(RingInput input) {
        if (machine.isEmpty() || isStopping) return;
        for (RingEffect effect : machine.get().step(nowNanos, input)) {
            switch (effect) {
                case RingEffect.Persist persist -> log.append(persist);
                case RingEffect.Send(NodeId to, RingEnvelope envelope) -> outbox.send(to, envelope);
                case RingEffect.Respond(long ticket, RingReply reply) ->
                        calls.remove(ticket).callback().replied(reply);
                case RingEffect.Propose(RingChange change) -> ports.directory().accept(change);
                case RingEffect.Log(String text) -> ports.log().accept(text);
            }
        }
    }

    private void stop(String why) {
        isStopping = true;
        memory.release();

        for (ReplicaInput.RingCall open : calls.values()) {
            RingReply reply =
                    open.call() instanceof RingRequest.Write
                            ? new RingReply.Unknown(why, Optional.empty())
                            : new RingReply.Refused(RingReply.Reason.SHUTTING_DOWN, why);
            open.callback().replied(reply);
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
        flusher.arm(alarm);
        return alarm.nanos();
    }

    /**
     * The number of open client calls, plus 1 during a graceful shutdown. The extra 1 makes the
     * shutdown wait for writes that peers may still forward to this node.
     */
    @Override
    public int requestsInFlight() {
        boolean isDraining = !isStopping && machine.filter(RingMachine::isDraining).isPresent();
        return calls.size() + (isDraining ? 1 : 0);
    }

    @Override
    public void refuse(ReplicaInput.Request request) {
        request.refuse(new Failure.Overloaded("mailbox"));
    }
}
