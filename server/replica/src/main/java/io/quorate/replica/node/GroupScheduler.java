package io.quorate.replica.node;

import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.GroupReplica;
import io.quorate.replica.api.JournalPort;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.SiteStatus;
import io.quorate.replica.journal.JournalQueue.Request;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Schedules a node's replicas on the event loop, each with its own mailbox, and limits their
 * requests on overload. A replica runs when it has input or its timer is due, first come, first
 * served. So idle groups cost nothing, and a busy one cannot starve the others.
 */
public final class GroupScheduler implements Mailboxes {

    /** The time limit of one pass over the replicas, so that network I/O is not held up. */
    private static final long PASS_NANOS_MAX = 5_000_000;

    /**
     * The node's request limit, divided by this number, is how many requests each group may always
     * have in flight, even when the node is overloaded.
     */
    private static final int OWN_SHARE_DIVISOR = 200;

    private static final ReplicaInput TICK = new ReplicaInput.Tick();

    private static final class Slot {
        private final GroupId group;
        private final GroupReplica replica;
        private final Queue<ReplicaInput> mailbox = new ArrayDeque<>();
        private int requests;
        private long wakeNanos = Long.MIN_VALUE;
        private boolean isQueued;
        private long slackNanos;
        private long pauses;
        private long term;
        private OptionalLong termBeganNanos = OptionalLong.empty();
        private Optional<SiteStatus> site = Optional.empty();

        Slot(GroupId group, GroupReplica replica) {
            this.group = group;
            this.replica = replica;
        }
    }

    private final int requestsMax;
    private final LongSupplier clock;
    private final LongConsumer turnDurations;

    /** The replicas, by the numbers of their logs. Most have the number of their group. */
    private final Map<GroupId, Slot> slots = new LinkedHashMap<>();

    /** The logs of numbered replicas, by group. */
    private final Map<GroupId, GroupId> logs = new LinkedHashMap<>();

    private final Queue<Slot> runQueue = new ArrayDeque<>();
    private final NavigableMap<NodeId, ReplicaInput.PeerConnected> connectedPeers = new TreeMap<>();
    private final DiskWatchdog watchdog = new DiskWatchdog();
    private Optional<ReplicaInput.Liveness> liveness = Optional.empty();
    private Optional<TimeoutSlack> slack = Optional.empty();
    private boolean hasSpace = true;
    private volatile boolean isDiskStalled;
    private Optional<Failure> refusal = Optional.empty();
    private IntSupplier requestsElsewhere = () -> 0;
    private long extraPassNanos = Long.MAX_VALUE;
    private Optional<Supplier<SiteStatus>> site = Optional.empty();
    private LongSupplier siteWakeNanos = () -> Long.MAX_VALUE;
    private BiFunction<GroupId, ReplicaInput.Request, Optional<Failure>> whyNotAdmit =
            (_, _) -> Optional.empty();
    private int turnsLeft;
    private int requests;
    private long refused;

    /**
     * @param requestsMax how many client requests may wait or be in flight, in all groups together
     * @param clock monotonic, in nanoseconds
     * @param turnDurations receives how long each run of one replica took, in nanoseconds
     */
    public GroupScheduler(int requestsMax, LongSupplier clock, LongConsumer turnDurations) {
        this.requestsMax = requestsMax;
        this.clock = clock;
        this.turnDurations = turnDurations;
    }

    /** Wraps the journal to detect a hanging disk. All replicas are notified if the disk hangs. */
    public JournalPort watched(JournalPort journal) {
        return request -> {
            if (request instanceof Request.Persist(GroupId group, Effect.Persist persist))
                watchdog.submitted(group, persist.ticket());
            journal.submit(request);
        };
    }

    /** Sets the source of this node's multi-site status. Call before the scheduler first runs. */
    public void follow(Supplier<SiteStatus> status, LongSupplier wakeNanos) {
        site = Optional.of(status);
        siteWakeNanos = wakeNanos;
    }

    /** Sets a check that may refuse any request to a group. Call before the first run. */
    public void admitBy(BiFunction<GroupId, ReplicaInput.Request, Optional<Failure>> whyNot) {
        whyNotAdmit = whyNot;
    }

    /** Lets election timeouts grow under load ({@link TimeoutSlack}). Call before the first run. */
    public void adaptTimeouts() {
        slack = Optional.of(new TimeoutSlack());
    }

    /** Records that other work or other processes delayed the event loop for this long. */
    public void delayed(long nowNanos, long delayNanos) {
        if (slack.isPresent()) slack.get().delayed(nowNanos, delayNanos);
    }

    /** Whether the journal has space for new entries. */
    public boolean hasSpace() {
        return hasSpace;
    }

    /** The members that the failure detector considers dead. */
    public SortedSet<NodeId> dead() {
        return liveness.map(ReplicaInput.Liveness::dead).orElse(Collections.emptySortedSet());
    }

    /** Whether the disk hangs. Any thread may ask. */
    public boolean isDiskStalled() {
        return isDiskStalled;
    }

    /** Registers a replica, and sends it the current status of the peers and the disk. */
    public void register(GroupId group, GroupReplica replica) {
        register(group, group, replica);
    }

    /**
     * Registers a replica whose log may have a number of its own. Requests, ticks and peers'
     * messages may name the group. All other inputs name the log, so none that is meant for an
     * earlier replica of the group reaches this one.
     */
    public void register(GroupId group, GroupId log, GroupReplica replica) {
        var slot = new Slot(group, replica);
        InvariantViolation.require(!slots.containsKey(logOf(group)), "%s moves in twice", group);
        slots.put(log, slot);
        if (!log.equals(group)) logs.put(group, log);
        if (isDiskStalled) slot.mailbox.add(new ReplicaInput.DiskStall(true));
        slot.mailbox.addAll(connectedPeers.values());
        liveness.ifPresent(slot.mailbox::add);
        if (!hasSpace) slot.mailbox.add(new ReplicaInput.JournalSpace(false));
        queue(slot);
    }

    /**
     * Runs a replica one last time, so that it answers its callers, and unregisters it. Never call
     * this while the scheduler is running the replicas.
     */
    public void unregister(GroupId group) {
        GroupId log = logOf(group);
        logs.remove(group);
        Slot slot = slots.remove(log);
        runQueue.remove(slot);
        requests -= slot.requests;
        slot.mailbox.add(new ReplicaInput.Stop());
        slot.replica.turn(clock.getAsLong(), slot.mailbox);
        watchdog.remove(log);
    }

    /** The number of the log of this node's replica of a group. */
    GroupId logOf(GroupId group) {
        return logs.getOrDefault(group, group);
    }

    @Override
    public void post(GroupId group, ReplicaInput input) {
        boolean namesGroup =
                input instanceof ReplicaInput.FromPeer
                        || input instanceof ReplicaInput.Request
                        || input instanceof ReplicaInput.Tick;
        Slot slot = slots.get(namesGroup ? logOf(group) : group);
        if (input instanceof ReplicaInput.Persisted(long ticket)) watchdog.persisted(group, ticket);
        if (!(input instanceof ReplicaInput.Request request)) {
            if (slot != null && !handleAtOnce(slot, input)) deliver(slot, input);
        } else if (slot == null || refusal.isPresent()) {
            request.refuse(refusal.orElse(new Failure.NotLeader(Optional.empty())));
        } else if (request instanceof ReplicaInput.RingCall ring
                && !ring.call().readsOneReplica()
                && fence().isPresent()) {
            request.refuse(fence().orElseThrow());
        } else if (whyNotAdmit.apply(slot.group, request).isPresent()) {
            request.refuse(whyNotAdmit.apply(slot.group, request).orElseThrow());
        } else if (requests >= requestsMax && slot.requests >= requestsMax / OWN_SHARE_DIVISOR) {
            refused++;
            slot.replica.refuse(request);
        } else {
            requests++;
            slot.requests++;
            deliver(slot, request);
        }
    }

    private static boolean handleAtOnce(Slot slot, ReplicaInput input) {
        return slot.mailbox.isEmpty()
                && input instanceof ReplicaInput.FromPeer peer
                && slot.replica.handleAtOnce(peer.from(), peer.message());
    }

    /** Why this node is fenced, that is, limited to eventual reads; empty if it is not. */
    public Optional<Failure.Fenced> fence() {
        return site.flatMap(status -> status.get().fence());
    }

    @Override
    public void postAll(ReplicaInput input) {
        if (input instanceof ReplicaInput.PeerConnected peer) connectedPeers.put(peer.node(), peer);
        if (input instanceof ReplicaInput.PeerClosed(NodeId peer)) connectedPeers.remove(peer);
        if (input instanceof ReplicaInput.Liveness latest) liveness = Optional.of(latest);
        if (input instanceof ReplicaInput.JournalSpace space) hasSpace = space.hasSpace();
        for (Slot slot : slots.values()) deliver(slot, input);
    }

    private void deliver(Slot slot, ReplicaInput input) {
        slot.mailbox.add(input);
        queue(slot);
    }

    private void queue(Slot slot) {
        if (!slot.isQueued) runQueue.add(slot);
        slot.isQueued = true;
    }

    /** Runs each replica that has work, at most once. Returns how many inputs were waiting. */
    public int pass() {
        long begun = clock.getAsLong();
        for (Slot slot : slots.values()) {
            if (wakeNanos(slot) <= begun) queue(slot);
        }
        int inputs = 0;
        long now = begun;
        turnsLeft = runQueue.size();
        while (turnsLeft > 0 && now - begun < PASS_NANOS_MAX) {
            turnsLeft--;
            Slot slot = runQueue.remove();
            inputs += slot.mailbox.size();
            turn(now, slot);
            long ended = clock.getAsLong();
            turnDurations.accept(ended - now);
            delayed(ended, ended - now);
            now = ended;
        }
        turnsLeft = 0;
        checkDisk(now);
        return inputs;
    }

    private void checkDisk(long now) {
        if (hasSpace) watchdog.check(now);
        else watchdog.full();
        if (watchdog.isStalled() == isDiskStalled) return;
        isDiskStalled = watchdog.isStalled();
        postAll(new ReplicaInput.DiskStall(isDiskStalled));
    }

    /** Whether the scheduler is running its replicas one by one, and some have not run yet. */
    public boolean hasTurnsLeft() {
        return turnsLeft > 0;
    }

    /**
     * Lets one replica handle its mailbox. The timer tick is queued last. Otherwise a timeout could
     * fire although the awaited message is already in the mailbox.
     */
    private void turn(long now, Slot slot) {
        slot.isQueued = false;
        if (site.isPresent()) tell(slot, site.get().get());
        if (slack.isPresent()) adapt(now, slot, slack.get());
        if (wakeNanos(slot) <= now) slot.mailbox.add(TICK);
        slot.replica.turn(now, slot.mailbox);
        slot.wakeNanos = slot.replica.wakeNanos();
        int open = slot.replica.requestsInFlight();
        for (ReplicaInput late : slot.mailbox) {
            if (late instanceof ReplicaInput.Request) open++;
        }
        requests += open - slot.requests;
        slot.requests = open;
    }

    private static void adapt(long now, Slot slot, TimeoutSlack slack) {
        if (slot.pauses != slack.pauses()) slot.replica.wasPaused();
        slot.pauses = slack.pauses();
        long term = slot.replica.timedOutTerm();
        if (term != slot.term) {
            slot.termBeganNanos.ifPresent(began -> slack.termEnded(now, now - began));
            slot.termBeganNanos = OptionalLong.of(now);
            slot.term = term;
        }
        long nanos = slack.at(now);
        if (nanos != slot.slackNanos) slot.replica.setTimeoutSlack(now, nanos);
        slot.slackNanos = nanos;
    }

    private static void tell(Slot slot, SiteStatus site) {
        if (slot.site.isPresent() && slot.site.get().equals(site)) return;
        slot.site = Optional.of(site);
        slot.replica.follow(site);
    }

    /** When the next pass is needed, unless something arrives before. It may lie in the past. */
    public long wakeNanos() {
        if (!runQueue.isEmpty()) return Long.MIN_VALUE;
        long first = Math.min(watchdog.wakeNanos(), extraPassNanos);
        first = Math.min(first, siteWakeNanos.getAsLong());
        for (Slot slot : slots.values()) first = Math.min(first, wakeNanos(slot));
        return first;
    }

    /**
     * When a replica needs its next tick. While the node refuses all requests, as in a shutdown,
     * idle followers get no ticks, so that they start no elections.
     */
    private long wakeNanos(Slot slot) {
        boolean isPaused = refusal.isPresent() && slot.requests == 0 && !slot.replica.leads();
        return isPaused ? Long.MAX_VALUE : slot.wakeNanos;
    }

    /** Refuses every client request with this failure from now on; empty ends the refusals. */
    public void refuseAll(Optional<Failure> why) {
        refusal = why;
    }

    /**
     * Begins a graceful shutdown, which waits until {@link #requests} is 0. This method adds 1 to
     * that count for each replica, until the replica next runs. So the shutdown also waits until
     * every replica has reported the work that it still has to do for its peers.
     */
    public void drain() {
        refuseAll(Optional.of(new Failure.ShuttingDown()));
        for (Slot slot : slots.values()) {
            requests++;
            slot.requests++;
            deliver(slot, new ReplicaInput.Drain());
        }
    }

    /** Whether this node accepts writes: it is serving, and its disk is not full or stalled. */
    public boolean canWrite() {
        return hasSpace && !isDiskStalled && !isRefusing();
    }

    /** Why this node refuses all requests; empty if it does not. */
    public Optional<Failure> refusal() {
        return refusal;
    }

    public boolean isRefusing() {
        return refusal.isPresent();
    }

    /** The client requests that wait or are in flight. */
    public int requests() {
        return requests + requestsElsewhere.getAsInt();
    }

    /** Adds requests outside the replicas, such as open transactions, to the request count. */
    void alsoCount(IntSupplier waiting) {
        requestsElsewhere = waiting;
    }

    /**
     * Schedules a pass over the replicas at this time, even if they have no work, because the
     * node's housekeeping runs only after a pass. Replaces any time set earlier.
     */
    void passAt(long nanos) {
        extraPassNanos = nanos;
    }

    /** How many requests were refused because there were too many. */
    public long refused() {
        return refused;
    }

    /** Whether all of these nodes support a cluster version. Disconnected nodes are ignored. */
    boolean allSupport(Collection<NodeId> nodes, int clusterVersion) {
        return nodes.stream()
                .map(connectedPeers::get)
                .allMatch(peer -> peer == null || peer.clusterVersion() >= clusterVersion);
    }

    /** The replica of a registered group. */
    GroupReplica replica(GroupId group) {
        return slots.get(logOf(group)).replica;
    }

    public long nowNanos() {
        return clock.getAsLong();
    }

    /** This node, and the peers whose connections to it are open. */
    public SortedSet<NodeId> connected() {
        return Collections.unmodifiableSortedSet(connectedPeers.navigableKeySet());
    }
}
