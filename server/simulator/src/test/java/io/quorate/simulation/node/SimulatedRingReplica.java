package io.quorate.simulation.node;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.state.row.LatestCache;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.Outbox;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.dynamo.RingPorts;
import io.quorate.replica.dynamo.RingReplica;
import io.quorate.replica.dynamo.RingStore;
import io.quorate.replica.node.RingReconciler;
import io.quorate.replica.storage.StateDirectories;
import io.quorate.replica.storage.StateWorker;
import io.quorate.simulation.world.SimulatedRing;
import io.quorate.simulation.world.World;

import java.util.Queue;

/**
 * One ring in one incarnation of a node: the production replica, with the checks on all its ports.
 */
final class SimulatedRingReplica implements GroupReplica, Outbox {

    private final SimulatedProcess process;
    private final SimulatedHost host;
    private final SimulatedRing ring;
    private final SimulatedRing.Node node;
    private final World world;
    private final StateDirectories shelf;
    private final RingReplica replica;

    /** That of the record which says that the journal's hole is remembered. */
    private long repairedTicket = Long.MAX_VALUE;

    SimulatedRingReplica(
            SimulatedProcess process,
            SimulatedRing ring,
            Ring stored,
            StateDirectories shelf,
            RecoveredState recovered,
            RingMemory memory,
            LatestCache cache,
            RingReconciler rings) {
        this.process = process;
        this.ring = ring;
        this.shelf = shelf;
        host = process.host();
        world = ring.world();
        node = ring.node(host);
        host.storage().states(ring.id()).openedAsRing(shelf);
        ring.checks().recovered(node, recovered);
        var states =
                new StateWorker(
                        shelf,
                        new SimulatedStateWorker(process),
                        arrival -> process.post(ring.id(), arrival));
        var journal = new CheckedJournal(process, world, shelf, this::submitted, () -> {});
        var ports =
                new RingPorts(
                        journal,
                        this,
                        states,
                        change -> rings.requestChange(ring.id(), change),
                        node.measureClocks(this::isProcessAlive),
                        host::pausedNanos,
                        note -> world.event("notes", host.index(), note.hashCode(), note));
        long seed = world.randomness().of("ring", host.index() * 1_000 + host.life()).nextLong();
        replica =
                new RingReplica(
                        host.id(),
                        ring.id(),
                        stored,
                        shelf.live(),
                        recovered,
                        ports,
                        ring.checks().limits(),
                        memory,
                        cache,
                        seed);
        node.opened(host, shelf.live(), replica);
    }

    private boolean isProcessAlive() {
        return host.process().filter(process::equals).isPresent();
    }

    RingReplica replica() {
        return replica;
    }

    /** The process has ended, or has dropped the ring. */
    void closed() {
        node.closed();
    }

    /** A turn that a crash ends may have changed the store, and may have said so. */
    @Override
    public void turn(long now, Queue<ReplicaInput> inputs) {
        ring.follow();
        LogId before = RingStore.applied(shelf.live());
        try {
            replica.turn(now, inputs);
        } finally {
            if (!before.equals(RingStore.applied(shelf.live()))) ring.checks().applied(node);
        }
    }

    @Override
    public long wakeNanos() {
        return replica.wakeNanos();
    }

    @Override
    public int requestsInFlight() {
        return replica.requestsInFlight();
    }

    @Override
    public void refuse(ReplicaInput.Request request) {
        replica.refuse(request);
    }

    /** Everything up to a ticket is durable, and nobody was told yet. */
    void durable(long ticket) {
        ring.checks().synced(node, ticket);
        if (ticket >= repairedTicket) host.corruption().repaired(ring.id());
        world.event("durable", host.index(), ticket, ticket);
    }

    private void submitted(Effect.Persist persist) {
        if (persist.records().contains(new JournalRecord.Repaired()))
            repairedTicket = persist.ticket();
        ring.checks().submitted(node, persist);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (message instanceof RingEnvelope envelope)
            envelope.unbatched().forEach(part -> ring.checks().sent(node, part.message()));
        process.send(group, to, message);
    }

    @Override
    public void flush() {}
}
