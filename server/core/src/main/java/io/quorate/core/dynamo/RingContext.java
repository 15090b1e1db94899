package io.quorate.core.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.causal.ContextSigner;
import io.quorate.core.causal.Ring;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.ClusterUpdate.Quota;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingInput;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMemory;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowStore;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The state, timers and pending effects shared by all parts of a {@link RingMachine}. */
final class RingContext {

    /** How often background work runs, as long as there is any. */
    static final long TICK_NANOS = 1_000_000_000;

    /** The delay before an unanswered idempotent request is sent again. */
    static final long RESEND_NANOS = 200_000_000;

    /** The pause between two batches of background work, in which the event loop serves clients. */
    static final long PAUSE_NANOS = 10_000_000;

    final NodeId self;
    final RingLimits limits;
    final RowStore stored;
    final Timers timers = new Timers();
    final WriteBuffer buffer;
    final PeerSelector peerSelector;
    final ContextSigner signer;
    final RowMerger merger;
    final DotAllocator dotAllocator;
    final GracefulShutdown shutdown;
    final ClockExchange clockExchange;
    final Map<RingStatus.Count, Long> counts = new EnumMap<>(RingStatus.Count.class);

    // The hosting node sets these four fields. hasSpace is false while the disk is full.
    Quota quota = Quota.NONE;
    int clusterVersion = ClusterVersion.WITH_GROUPS;
    boolean hasSpace = true;
    boolean isDiskStalled;

    private final List<RingEffect> effects = new ArrayList<>();
    private final Timers.Timer nextTick = timers.timer();
    private final BiConsumer<NodeId, RingEnvelope> receive;
    private final Runnable tick;
    private final BudgetShare requestMemory;
    private long lastId;
    private long reservedBytes;
    private ClockReading time = ClockReading.unchecked(0);
    private long waitedNanos;

    RingContext(
            NodeId self,
            RingMetadata metadata,
            RowStore stored,
            RingLimits limits,
            RingMemory memory,
            long seed,
            BiConsumer<NodeId, RingEnvelope> receive,
            Runnable tick) {
        this.self = self;
        this.limits = limits;
        this.stored = stored;
        this.buffer = new WriteBuffer(this, metadata, memory.unsynced());
        this.peerSelector = new PeerSelector(self);
        this.signer = new ContextSigner(metadata.ring());
        this.merger = new RowMerger(this);
        this.dotAllocator = new DotAllocator(this);
        this.shutdown = new GracefulShutdown(this);
        this.clockExchange = new ClockExchange(this);
        this.lastId = seed >>> 2;
        this.receive = receive;
        this.tick = tick;
        this.requestMemory = memory.requests();
    }

    Ring ring() {
        return buffer.metadata().ring();
    }

    boolean isRingDurable() {
        return buffer.durable().ring().version() == ring().version();
    }

    /** The index of this member's replica slot in the ring. Throws if it has none. */
    int seat() {
        return ring().seatOf(self).orElseThrow();
    }

    /** The other members that hold rows of this ring. */
    List<NodeId> peers() {
        return peerSelector.others(ring().holders());
    }

    /**
     * This member's state, such as joining or serving. A change to SERVING takes effect only once
     * it is on disk; a change away from SERVING takes effect at once.
     */
    ReplicaCondition condition() {
        ReplicaCondition buffered = buffer.metadata().condition(self);
        ReplicaCondition durable = buffer.durable().condition(self);
        return buffered == ReplicaCondition.SERVING || durable == ReplicaCondition.DAMAGED
                ? durable
                : buffered;
    }

    boolean is(ReplicaCondition condition) {
        return condition() == condition;
    }

    /** Whether this member holds rows that are not corrupt, so that others may merge them. */
    boolean isHealthy() {
        return !is(ReplicaCondition.DAMAGED) && !is(ReplicaCondition.OUTSIDE);
    }

    /** Whether this member is a replica that can merge rows from others now. */
    boolean acceptsRows() {
        return acceptsEdits() && (is(ReplicaCondition.SERVING) || is(ReplicaCondition.JOINING));
    }

    /**
     * Whether this member can store more now. A replica must catch up before it can move away, so
     * an alteration may use a part of a full disk's reserve.
     */
    boolean acceptsEdits() {
        boolean fits = hasSpace || (ring().isChanging() && stored.hasSpaceForAlterations());
        return fits && !buffer.isCongested();
    }

    /** Whether a delete can be stored. Deletes free space, so they may use the disk's reserve. */
    boolean hasSpaceForDeletes() {
        return hasSpace || stored.hasSpaceForDeletes();
    }

    /**
     * Whether this member is a replica that can now accept a delete, or any other row that adds no
     * new value.
     */
    boolean acceptsDeletes() {
        boolean isReplica = is(ReplicaCondition.SERVING) || is(ReplicaCondition.JOINING);
        return isReplica && !buffer.isCongested() && hasSpaceForDeletes();
    }

    void beginTurn(RingInput.TurnBegins turn) {
        time = turn.time();
        waitedNanos = turn.waitedNanos();
    }

    /**
     * A write's timeout minus the time that the write may have waited in the queue. Returns 0 if
     * that wait exceeds half the timeout: a write started so late would just time out, and leave
     * its outcome unknown.
     */
    long nanosLeftOf(long timeoutNanos) {
        return waitedNanos > timeoutNanos / 2 ? 0 : timeoutNanos - waitedNanos;
    }

    /**
     * Whether this member may write the formats of this {@link ClusterVersion}. Even if it may not,
     * it must be able to read them, because peers may already write them. A peer may learn of the
     * new version first. Also, just after a restart this member does not know the version yet.
     */
    boolean hasVersion(int version) {
        return clusterVersion >= version;
    }

    /**
     * Whether all members support times to live, counters and sets. True if the cluster version is
     * high enough, or if this keyspace already uses a feature that needs such a version.
     */
    boolean hasTypes() {
        return hasVersion(ClusterVersion.WITH_RING_TYPES)
                || ring().isAltered()
                || ring().settings().conflict().isDataType();
    }

    /** The write quorum to use: {@code requested}, or the keyspace's default if that is 0. */
    int w(int requested) {
        return requested == 0 ? ring().settings().w() : requested;
    }

    ClockReading time() {
        return time;
    }

    /** Accounts for memory that open requests use. A negative number releases it. */
    void reserve(long bytes) {
        reservedBytes += bytes;
        requestMemory.hold(reservedBytes);
    }

    boolean isOverMemoryLimit() {
        return reservedBytes > requestMemory.capacity();
    }

    /** Runs {@code work} on each item in order, until it has read one page of stored rows. */
    <T> void forAPage(Iterable<T> items, Consumer<T> work) {
        long end = stored.bytesRead() + limits.pageBytes();
        for (T item : items) {
            if (stored.bytesRead() > end) return;
            work.accept(item);
        }
    }

    long nextId() {
        return ++lastId;
    }

    /** Schedules the next run of the background work. An idle keyspace sets no such timer. */
    void scheduleTick() {
        long now = timers.nowNanos();
        if (!nextTick.isSet()) nextTick.set(Alarm.nextMultiple(now, TICK_NANOS) - now, tick);
    }

    /** Sends a message to a member. A message to self is delivered later, within the same step. */
    void send(NodeId to, RingMessage message) {
        var envelope = new RingEnvelope(ring().version(), message);
        if (to.equals(self)) timers.defer(() -> receive.accept(self, envelope));
        else emit(new RingEffect.Send(to, envelope));
    }

    void log(String text) {
        emit(new RingEffect.Log(text));
    }

    void emit(RingEffect effect) {
        effects.add(effect);
    }

    List<RingEffect> takeEffects() {
        List<RingEffect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    void count(RingStatus.Count what) {
        counts.merge(what, 1L, Long::sum);
    }
}
