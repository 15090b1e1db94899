package io.quorate.core.dynamo;

import io.quorate.core.Alarm;
import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.causal.ContextSigner;
import io.quorate.core.causal.Ring;
import io.quorate.core.clock.ClockReading;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.ClusterUpdate;
import io.quorate.core.dynamo.api.Quota;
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
import java.util.function.Consumer;

/** What all parts of one member's machine share: its state, its time, and its effects. */
final class RingContext {

    /** How often background work runs, as long as there is any. */
    static final long TICK_NANOS = 1_000_000_000;

    /** After this time an idempotent request is sent again. */
    static final long RESEND_NANOS = 200_000_000;

    /** The pause between two pages of local work, in which the loop serves clients. */
    static final long PAUSE_NANOS = 10_000_000;

    final NodeId self;
    final RingLimits limits;
    final RowStore stored;
    final Timers timers = new Timers();
    final WriteBuffer buffer;
    final PeerSelector peerSelector;
    final ContextSigner signer;

    private final List<RingEffect> effects = new ArrayList<>();
    private final Map<RingStatus.Count, Long> counts = new EnumMap<>(RingStatus.Count.class);
    private final Timers.Timer nextTick = timers.timer();
    private final Consumer<RingEnvelope> toSelf;
    private final Runnable tick;
    private final BudgetShare requestMemory;
    private long lastId;
    private long reservedBytes;
    private ClockReading time = ClockReading.unchecked(0);
    private long waitedNanos;
    private Quota quota = Quota.NONE;
    private int clusterVersion = ClusterVersion.WITH_GROUPS;
    private boolean hasSpace = true;

    RingContext(
            NodeId self,
            RingMetadata metadata,
            RowStore stored,
            RingLimits limits,
            RingMemory memory,
            long seed,
            Consumer<RingEnvelope> toSelf,
            Runnable tick) {
        this.self = self;
        this.limits = limits;
        this.stored = stored;
        this.buffer =
                new WriteBuffer(metadata, stored, limits, memory.unsynced(), timers, effects::add);
        this.peerSelector = new PeerSelector(self);
        this.signer = new ContextSigner(metadata.ring());
        this.lastId = seed >>> 2;
        this.toSelf = toSelf;
        this.tick = tick;
        this.requestMemory = memory.requests();
    }

    Ring ring() {
        return buffer.metadata().ring();
    }

    boolean isRingDurable() {
        return buffer.durable().ring().version() == ring().version();
    }

    /** This holder's seat. */
    int seat() {
        return ring().seatOf(self).orElseThrow();
    }

    /** The other holders. */
    List<NodeId> peers() {
        return peerSelector.others(ring().holders());
    }

    /** A change for the worse counts at once, and one for the better when it is synced. */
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

    /** Whether it is a holder whose rows others may merge. */
    boolean isHealthy() {
        return !is(ReplicaCondition.DAMAGED) && !is(ReplicaCondition.OUTSIDE);
    }

    /** Whether it is a replica that can merge the rows of others now. */
    boolean acceptsRows() {
        return acceptsEdits() && (is(ReplicaCondition.SERVING) || is(ReplicaCondition.JOINING));
    }

    boolean acceptsEdits() {
        return hasSpace && !buffer.isCongested();
    }

    /** Deletes free space, so they may use what a full disk has in reserve. */
    boolean hasSpaceForDeletes() {
        return hasSpace || stored.hasSpaceForDeletes();
    }

    /** Whether it is a replica that can merge a row that brings no new value. */
    boolean acceptsDeletes() {
        boolean isReplica = is(ReplicaCondition.SERVING) || is(ReplicaCondition.JOINING);
        return isReplica && !buffer.isCongested() && hasSpaceForDeletes();
    }

    boolean hasSpace() {
        return hasSpace;
    }

    void update(RingInput.JournalSpace space) {
        hasSpace = space.hasSpace();
        scheduleTick();
    }

    void update(RingInput.TurnBegins turn) {
        time = turn.time();
        waitedNanos = turn.waitedNanos();
    }

    /**
     * What is left of the timeout of a write that this turn has taken in. A write that may have
     * waited for most of it has nothing left: it would only end as unknown.
     */
    long nanosLeftOf(long timeoutNanos) {
        return waitedNanos > timeoutNanos / 2 ? 0 : timeoutNanos - waitedNanos;
    }

    void update(ClusterUpdate.VersionChanged version) {
        clusterVersion = version.clusterVersion();
    }

    /**
     * Whether this member may send and store what a {@link ClusterVersion} brought. It must read
     * that in any case: peers learn of a version at other times, and a restart forgets it briefly.
     */
    boolean hasVersion(int version) {
        return clusterVersion >= version;
    }

    /** Whether it may use {@link ClusterVersion#WITH_RING_TYPES}. Some rings prove that. */
    boolean hasTypes() {
        return hasVersion(ClusterVersion.WITH_RING_TYPES)
                || ring().isAltered()
                || ring().settings().conflict().isDataType();
    }

    void update(ClusterUpdate.QuotaChanged changed) {
        quota = changed.quota();
    }

    Quota quota() {
        return quota;
    }

    /** The W of a write. 0 stands for that of the keyspace. */
    int w(int requested) {
        return requested == 0 ? ring().settings().w() : requested;
    }

    ClockReading time() {
        return time;
    }

    long wallMillis() {
        return time.wallMillis();
    }

    /** Counts memory that open requests take, or give back if the number is negative. */
    void reserve(long bytes) {
        reservedBytes += bytes;
        requestMemory.hold(reservedBytes);
    }

    boolean isOverMemoryLimit() {
        return reservedBytes > requestMemory.capacity();
    }

    /** Works on the first of some items, until that has read a page's worth of stored rows. */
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

    /** Schedules one more tick. An idle ring has none. */
    void scheduleTick() {
        long now = timers.nowNanos();
        if (!nextTick.isSet()) nextTick.set(Alarm.nextMultiple(now, TICK_NANOS) - now, tick);
    }

    /** Sends to any member, including this one. */
    void send(NodeId to, RingMessage message) {
        var envelope = new RingEnvelope(ring().version(), message);
        if (to.equals(self)) timers.defer(() -> toSelf.accept(envelope));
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

    Map<RingStatus.Count, Long> counts() {
        return counts;
    }
}
