package io.quorate.replica.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.Arrival;
import io.quorate.replica.Durability;
import io.quorate.replica.Failure;
import io.quorate.replica.Resident;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Schedules the turns of a node's replicas, each with its mailbox, and limits their requests on overload. A replica gets a turn when it has input or its timer is due, in the order in which that happened. So idle groups cost nothing, and a busy one
 * cannot keep the others waiting.
 */
public final class Residents implements Mailboxes {

    /** A pass begins no further turn after this time, so that messages leave and arrive. */
    private static final long PASS_NANOS_MAX = 5_000_000;

    /** Each group may have this part of the node's requests, even if others have taken all. */
    private static final int OWN_SHARE_DIVISOR = 200;

    private static final Arrival TICK = new Arrival.Tick();

    private static final class Seat {
        private final Resident resident;
        private final Queue<Arrival> mailbox = new ArrayDeque<>();
        private int requests;
        private long wakeNanos = Long.MIN_VALUE;
        private boolean isInLine;

        Seat(Resident resident) {
            this.resident = resident;
        }
    }

    private final int requestsMax;
    private final LongSupplier clock;
    private final LongConsumer turnTook;
    private final Map<GroupId, Seat> seats = new LinkedHashMap<>();
    private final Queue<Seat> line = new ArrayDeque<>();
    private final NavigableMap<NodeId, Arrival.Met> met = new TreeMap<>();
    private final DiskWatchdog watchdog = new DiskWatchdog();
    private Optional<Arrival.Liveness> liveness = Optional.empty();
    private boolean hasRoom = true;
    private volatile boolean isDiskStalled;
    private Optional<Failure> obstacle = Optional.empty();
    private int turnsLeft;
    private int requests;
    private long refused;

    /**
     * @param requestsMax how many client requests may wait or be in flight, in all groups together
     * @param clock monotonic, in nanoseconds
     * @param turnTook learns how long each turn took
     */
    public Residents(int requestsMax, LongSupplier clock, LongConsumer turnTook) {
        this.requestsMax = requestsMax;
        this.clock = clock;
        this.turnTook = turnTook;
    }

    /**
     * The journal as the replicas should use it. If it leaves their records waiting, they all get
     * {@link Arrival.DiskStall}.
     */
    public Durability watched(Durability journal) {
        return new Durability() {
            @Override
            public void persist(GroupId group, Effect.Persist persist) {
                watchdog.submitted(group, persist.ticket());
                journal.persist(group, persist);
            }

            @Override
            public void fetch(GroupId group, Effect.FetchEntries fetch) {
                journal.fetch(group, fetch);
            }

            @Override
            public void release(GroupId group, long index) {
                journal.release(group, index);
            }
        };
    }

    /** Whether the journal has space for new entries. */
    public boolean hasRoom() {
        return hasRoom;
    }

    /** The members that the failure detector considers dead. */
    public SortedSet<NodeId> dead() {
        return liveness.map(Arrival.Liveness::dead).orElse(Collections.emptySortedSet());
    }

    /** Whether the disk hangs. Any thread may ask. */
    public boolean isDiskStalled() {
        return isDiskStalled;
    }

    /** Registers a replica, and tells it what the others know of the peers and the disk. */
    public void moveIn(GroupId group, Resident resident) {
        var seat = new Seat(resident);
        InvariantViolation.require(seats.put(group, seat) == null, "%s moves in twice", group);
        if (isDiskStalled) seat.mailbox.add(new Arrival.DiskStall(true));
        seat.mailbox.addAll(met.values());
        liveness.ifPresent(seat.mailbox::add);
        if (!hasRoom) seat.mailbox.add(new Arrival.JournalRoom(false));
        queue(seat);
    }

    /** Unregisters a replica after a last turn, in which it responds to all callers. Not during a pass. */
    public void moveOut(GroupId group) {
        Seat seat = seats.remove(group);
        line.remove(seat);
        requests -= seat.requests;
        seat.mailbox.add(new Arrival.Stop());
        seat.resident.turn(clock.getAsLong(), seat.mailbox);
        watchdog.remove(group);
    }

    @Override
    public void post(GroupId group, Arrival arrival) {
        Seat seat = seats.get(group);
        if (arrival instanceof Arrival.Persisted(long ticket)) watchdog.persisted(group, ticket);
        if (!(arrival instanceof Arrival.Request request)) {
            if (seat != null) deliver(seat, arrival);
        } else if (seat == null || obstacle.isPresent()) {
            request.refuse(obstacle.orElse(new Failure.NotLeader(Optional.empty())));
        } else if (requests >= requestsMax && seat.requests >= requestsMax / OWN_SHARE_DIVISOR) {
            refused++;
            seat.resident.refuse(request);
        } else {
            requests++;
            seat.requests++;
            deliver(seat, request);
        }
    }

    @Override
    public void postAll(Arrival arrival) {
        if (arrival instanceof Arrival.Met peer) met.put(peer.node(), peer);
        if (arrival instanceof Arrival.PeerClosed(NodeId peer)) met.remove(peer);
        if (arrival instanceof Arrival.Liveness latest) liveness = Optional.of(latest);
        if (arrival instanceof Arrival.JournalRoom room) hasRoom = room.hasRoom();
        for (Seat seat : seats.values()) deliver(seat, arrival);
    }

    private void deliver(Seat seat, Arrival arrival) {
        seat.mailbox.add(arrival);
        queue(seat);
    }

    private void queue(Seat seat) {
        if (!seat.isInLine) line.add(seat);
        seat.isInLine = true;
    }

    /**
     * Gives at most one turn to each replica that needs one.
     *
     * @return how many inputs the turns found
     */
    public int pass() {
        long begun = clock.getAsLong();
        for (Seat seat : seats.values()) {
            if (wakeNanos(seat) <= begun) queue(seat);
        }
        int arrivals = 0;
        long now = begun;
        turnsLeft = line.size();
        while (turnsLeft > 0 && now - begun < PASS_NANOS_MAX) {
            turnsLeft--;
            Seat seat = line.remove();
            arrivals += seat.mailbox.size();
            turn(now, seat);
            long ended = clock.getAsLong();
            turnTook.accept(ended - now);
            now = ended;
        }
        turnsLeft = 0;
        checkDisk(now);
        return arrivals;
    }

    private void checkDisk(long now) {
        if (hasRoom) watchdog.check(now);
        else watchdog.full();
        if (watchdog.isStalled() == isDiskStalled) return;
        isDiskStalled = watchdog.isStalled();
        postAll(new Arrival.DiskStall(isDiskStalled));
    }

    /** Whether a pass is under way, and other replicas wait for their turn in it. */
    public boolean hasTurnsLeft() {
        return turnsLeft > 0;
    }

    /**
     * The tick comes last, so that no timer runs out while the message that it waits for is here.
     */
    private void turn(long now, Seat seat) {
        seat.isInLine = false;
        if (wakeNanos(seat) <= now) seat.mailbox.add(TICK);
        seat.resident.turn(now, seat.mailbox);
        seat.wakeNanos = seat.resident.wakeNanos();
        int open = seat.resident.requestsInFlight();
        for (Arrival late : seat.mailbox) {
            if (late instanceof Arrival.Request) open++;
        }
        requests += open - seat.requests;
        seat.requests = open;
    }

    /** When the next pass is needed, unless something arrives before. It may lie in the past. */
    public long wakeNanos() {
        if (!line.isEmpty()) return Long.MIN_VALUE;
        long first = watchdog.wakeNanos();
        for (Seat seat : seats.values()) first = Math.min(first, wakeNanos(seat));
        return first;
    }

    /**
     * A node that refuses everybody must not campaign. It needs ticks only to respond and to step
     * down.
     */
    private long wakeNanos(Seat seat) {
        boolean rests = obstacle.isPresent() && seat.requests == 0 && !seat.resident.leads();
        return rests ? Long.MAX_VALUE : seat.wakeNanos;
    }

    /** Refuses every request from now on, or stops doing so. */
    public void refuseAll(Optional<Failure> why) {
        obstacle = why;
    }

    /**
     * Begins an orderly stop, which may go on once there are no {@link #requests}. Each replica
     * counts as having one until its next turn, because it may owe other members responses.
     */
    public void drain() {
        refuseAll(Optional.of(new Failure.ShuttingDown()));
        for (Seat seat : seats.values()) {
            requests++;
            seat.requests++;
            deliver(seat, new Arrival.Drain());
        }
    }

    /** Whether this node can store what its groups and rings take. */
    public boolean canWrite() {
        return hasRoom && !isDiskStalled && !isRefusing();
    }

    /** Why every request is refused, if it is. */
    public Optional<Failure> refusal() {
        return obstacle;
    }

    /** Whether every request is refused. */
    public boolean isRefusing() {
        return obstacle.isPresent();
    }

    /** The client requests that wait or are in flight. */
    public int requests() {
        return requests;
    }

    /** How many requests were refused because there were too many. */
    public long refused() {
        return refused;
    }

    /** Whether none of some nodes is connected with a release that lacks a cluster version. */
    boolean allUnderstand(Collection<NodeId> nodes, int clusterVersion) {
        return nodes.stream()
                .map(met::get)
                .allMatch(peer -> peer == null || peer.clusterVersion() >= clusterVersion);
    }

    /** Whether a member may be made the leader of a group, as far as this node knows. */
    boolean mayLead(GroupId group, NodeId member) {
        Seat seat = seats.get(group);
        return seat != null && seat.resident.mayLead(member);
    }

    /** This node, and the peers whose connections to it are open. */
    public SortedSet<NodeId> connected() {
        return Collections.unmodifiableSortedSet(met.navigableKeySet());
    }
}
