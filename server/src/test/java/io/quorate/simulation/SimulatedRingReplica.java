package io.quorate.simulation;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.dynamo.Letter;
import io.quorate.core.dynamo.RingMemory;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.PeerMessage;
import io.quorate.core.engine.Recovered;
import io.quorate.replica.Arrival;
import io.quorate.replica.Durability;
import io.quorate.replica.Outbox;
import io.quorate.replica.Resident;
import io.quorate.replica.StateWork;
import io.quorate.replica.node.Rings;
import io.quorate.replica.quorum.QuorumPorts;
import io.quorate.replica.quorum.QuorumResident;
import io.quorate.replica.quorum.RingStore;
import io.quorate.replica.snapshot.StateShelf;

import java.util.Queue;

/** One ring in one incarnation of a node: the production replica, with the checks on all its ports. */
final class SimulatedRingReplica implements Resident, Durability, Outbox {

    private final SimulatedProcess process;
    private final SimulatedHost host;
    private final SimulatedRing ring;
    private final SimulatedRing.Node node;
    private final World world;
    private final StateShelf shelf;
    private final QuorumResident resident;

    /** That of the record which says that the journal's hole is remembered. */
    private long mendedTicket = Long.MAX_VALUE;

    SimulatedRingReplica(
            SimulatedProcess process,
            SimulatedRing ring,
            Ring stored,
            StateShelf shelf,
            Recovered recovered,
            RingMemory memory,
            Rings rings) {
        this.process = process;
        this.ring = ring;
        this.shelf = shelf;
        host = process.host();
        world = ring.world();
        node = ring.node(host);
        host.storage().states(ring.id()).openedAsRing(shelf);
        ring.checks().recovered(node, recovered);
        var states =
                new StateWork(
                        shelf,
                        new SimulatedShelf(process),
                        arrival -> process.post(ring.id(), arrival));
        var ports =
                new QuorumPorts(
                        this,
                        this,
                        states,
                        change -> rings.ask(ring.id(), change),
                        node::wallMillis,
                        host::pausedNanos,
                        note -> world.event("notes", host.index(), note.hashCode(), note));
        long seed = world.randomness().of("ring", host.index() * 1_000 + host.life()).nextLong();
        resident =
                new QuorumResident(
                        host.id(),
                        ring.id(),
                        stored,
                        shelf.live(),
                        recovered,
                        ports,
                        ring.checks().limits(),
                        memory,
                        seed);
        node.opened(shelf.live(), resident);
    }

    QuorumResident resident() {
        return resident;
    }

    /** The process has ended, or has dropped the ring. */
    void closed() {
        node.closed();
    }

    /** A turn that a crash ends may have changed the store, and may have said so. */
    @Override
    public void turn(long now, Queue<Arrival> arrivals) {
        ring.follow();
        LogId before = RingStore.applied(shelf.live());
        try {
            resident.turn(now, arrivals);
        } finally {
            if (!before.equals(RingStore.applied(shelf.live()))) ring.checks().applied(node);
        }
    }

    @Override
    public long wakeNanos() {
        return resident.wakeNanos();
    }

    @Override
    public int requestsInFlight() {
        return resident.requestsInFlight();
    }

    @Override
    public void refuse(Arrival.Request request) {
        resident.refuse(request);
    }

    /** Everything up to a ticket is durable, and nobody was told yet. */
    void durable(long ticket) {
        ring.checks().synced(node, ticket);
        if (ticket >= mendedTicket) host.damage().mended(ring.id());
        world.event("durable", host.index(), ticket, ticket);
    }

    @Override
    public void persist(GroupId group, Effect.Persist persist) {
        host.burn();
        world.event("persists", host.index(), persist.ticket(), persist);
        if (persist.records().contains(new Durable.Mended())) mendedTicket = persist.ticket();
        ring.checks().submitted(node, persist);
        process.durability().persist(group, persist);
    }

    @Override
    public void fetch(GroupId group, Effect.FetchEntries fetch) {
        host.burn();
        process.durability().fetch(group, fetch);
    }

    @Override
    public void release(GroupId group, long index) {
        host.burn();
        InvariantViolation.require(
                index <= shelf.durableApplied().index(),
                "%s gives up entries of %s that its store would lose",
                host.id(),
                group);
        process.durability().release(group, index);
    }

    @Override
    public void send(GroupId group, NodeId to, PeerMessage message) {
        if (message instanceof Letter letter) ring.checks().sent(node, letter.message());
        process.send(group, to, message);
    }

    @Override
    public void flush() {}
}
