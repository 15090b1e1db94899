package io.quorate.call.memory;

import com.google.protobuf.MessageLite;

import io.quorate.core.engine.GroupId;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the memory of responses that clients have not read yet, and so applies backpressure. This
 * class keeps a running total of the bytes sent. Only when the total reaches the limit does it
 * measure how much the connections still buffer. If the budget is used up, the calling code either
 * waits in a queue or refuses the client's call. Safe to share between threads.
 *
 * <p>Each group but group 1 uses a {@link #shareOf share} of the node's budget. A share leaves room
 * for the others, and keeps a little room for itself when they have left none.
 */
public final class ResponseBudget {

    /** A response up to this size is sent even when the memory budget for responses is used up. */
    static final int SMALL_BYTES_MAX = 1 << 10;

    /** The assumed size of each queued task's response: about one range page or one large value. */
    private static final int EXPECTED_RESPONSE_BYTES = 1 << 20;

    /** The least time between two checks of the buffers. */
    private static final long CHECK_NANOS_MIN = 500_000;

    /**
     * Memory is under pressure when the connections' buffers exceed the response budget by this
     * factor. Responses alone cannot reach that level; it takes incoming messages too.
     */
    private static final double PRESSURE_FACTOR = 1.25;

    /** If connection buffers exceed the budget by this factor, off-heap memory may soon run out. */
    private static final double OVERRUN_FACTOR = 1.5;

    /** A group may hold the budget divided by this, even if others have used the budget up. */
    private static final int GUARANTEED_DIVISOR = 16;

    /**
     * A group gets a large response only while it holds less than the budget divided by this. The
     * response may take half of the budget, so a quarter stays free.
     */
    private static final int LARGE_DIVISOR = 4;

    /** What the shares of one node have in common. */
    private static final class Totals {
        final AtomicLong estimate = new AtomicLong();
        final AtomicLong pending = new AtomicLong();

        /** The bytes of each group that holds any. */
        final Map<GroupId, Long> held = new ConcurrentHashMap<>();

        final Set<CallMeter> unreadCalls = ConcurrentHashMap.newKeySet();

        /** The tasks of each group that has any. Its lock also guards the timer. */
        final Map<GroupId, Queue<Runnable>> waiting = new LinkedHashMap<>();

        volatile long checkedNanos;
        Executor tickTimer = _ -> {};
        boolean isTickScheduled;
    }

    private final long bytesMax;
    private final LongSupplier inBuffers;
    private final LongSupplier clock;
    private final Totals node;
    private final GroupId group;

    /**
     * @param inBuffers the bytes in the buffers of clients' connections
     * @param clock monotonic, in nanoseconds
     */
    public ResponseBudget(long bytesMax, LongSupplier inBuffers, LongSupplier clock) {
        this(bytesMax, inBuffers, clock, new Totals(), GroupId.FIRST);
        node.checkedNanos = clock.getAsLong() - CHECK_NANOS_MIN;
    }

    private ResponseBudget(
            long bytesMax, LongSupplier inBuffers, LongSupplier clock, Totals node, GroupId group) {
        this.bytesMax = bytesMax;
        this.inBuffers = inBuffers;
        this.clock = clock;
        this.node = node;
        this.group = group;
    }

    /** This node's budget as a group's calls see it. Group 1 sees the whole budget. */
    public ResponseBudget shareOf(GroupId other) {
        return new ResponseBudget(bytesMax, inBuffers, clock, node, other);
    }

    /** Sets the executor that runs {@link #tick} after a short delay, while tasks are waiting. */
    public void setTimer(Executor timer) {
        synchronized (node.waiting) {
            node.tickTimer = timer;
        }
    }

    /** Adds bytes that were handed to a connection. */
    public void sent(long bytes) {
        node.estimate.addAndGet(bytes);
    }

    /** Charges responses that are built but not yet sent; pass a negative number to release. */
    public void pending(long bytes) {
        node.pending.addAndGet(bytes);
        unread(bytes);
    }

    /** Charges this share for bytes that a connection buffers; a negative number releases them. */
    public void unread(long bytes) {
        if (group.isFirst() || bytes == 0) return;
        node.held.merge(group, bytes, (held, more) -> held + more == 0 ? null : held + more);
    }

    private long own() {
        return group.isFirst() ? 0 : node.held.getOrDefault(group, 0L);
    }

    /** The bytes of responses that are built but unsent, or sent but not yet read by clients. */
    public long held() {
        return node.pending.get() + inBuffers.getAsLong();
    }

    /** Whether connection buffers are well over budget, as when incoming messages pile up. */
    public boolean isUnderPressure() {
        return inBuffers.getAsLong() > PRESSURE_FACTOR * bytesMax;
    }

    /** Whether the connections' buffers hold so many bytes that off-heap memory may run out. */
    boolean isOverrun() {
        return inBuffers.getAsLong() > OVERRUN_FACTOR * bytesMax;
    }

    public long bytesMax() {
        return bytesMax;
    }

    public boolean hasCapacity() {
        return room() > 0;
    }

    /** Whether a response may be sent at once: true if it is small, or the budget has room. */
    public boolean hasCapacityFor(MessageLite response) {
        return hasCapacityFor(response.getSerializedSize());
    }

    public boolean hasCapacityFor(long bytes) {
        return bytes <= SMALL_BYTES_MAX || sharedRoom() > 0 || bytes <= guaranteedRoom();
    }

    /** Whether this share may begin a response of up to half of the budget. */
    public boolean mayBeginLarge() {
        return own() < bytesMax / LARGE_DIVISOR && hasCapacity();
    }

    /** Whether this share lacks room, or has tasks that wait for more. */
    public boolean isShort() {
        synchronized (node.waiting) {
            if (node.waiting.containsKey(group)) return true;
        }
        return !hasCapacity();
    }

    /** The calls whose connections buffer responses that are charged to a share. */
    Set<CallMeter> unreadCalls() {
        return node.unreadCalls;
    }

    private long room() {
        long shared = sharedRoom();
        return shared > 0 ? shared : guaranteedRoom();
    }

    private long sharedRoom() {
        return remaining(own() / SharedLimit.HELD_PER_FREE);
    }

    /** The guarantees together end where the off-heap memory may run out. */
    private long guaranteedRoom() {
        if (group.isFirst()) return 0;
        long margin = (long) ((OVERRUN_FACTOR - 1) * bytesMax);
        return Math.min(bytesMax / GUARANTEED_DIVISOR - own(), remaining(0) + margin);
    }

    /** What is left of the node's budget, apart from {@code reserved} bytes. */
    private long remaining(long reserved) {
        long remaining = bytesMax - reserved - node.pending.get() - node.estimate.get();
        if (remaining > 0) return remaining;
        long now = clock.getAsLong();
        if (now - node.checkedNanos >= CHECK_NANOS_MIN) {
            // The estimate is set first, because another thread that sees the new time trusts it.
            node.estimate.set(inBuffers.getAsLong());
            node.checkedNanos = now;
        }
        return bytesMax - reserved - node.pending.get() - node.estimate.get();
    }

    /** Runs a task once this share may have capacity. The task has to check again. */
    public void whenAvailable(Runnable then) {
        synchronized (node.waiting) {
            node.waiting.computeIfAbsent(group, _ -> new ArrayDeque<>()).add(then);
            scheduleTick();
        }
    }

    private void scheduleTick() {
        if (node.isTickScheduled) return;
        node.isTickScheduled = true;
        node.tickTimer.execute(this::tick);
    }

    /** Runs each group's waiting tasks, oldest first, as long as its share has room for them. */
    public void tick() {
        List<GroupId> groups;
        synchronized (node.waiting) {
            node.isTickScheduled = false;
            if (node.waiting.isEmpty()) return;
            scheduleTick();
            groups = List.copyOf(node.waiting.keySet());
        }
        for (GroupId group : groups) shareOf(group).takeWaiting().forEach(Runnable::run);
    }

    private List<Runnable> takeWaiting() {
        List<Runnable> taken = new ArrayList<>();
        long room = room();
        synchronized (node.waiting) {
            Queue<Runnable> tasks = node.waiting.get(group);
            for (; room > 0 && !tasks.isEmpty(); room -= EXPECTED_RESPONSE_BYTES)
                taken.add(tasks.remove());
            if (tasks.isEmpty()) node.waiting.remove(group);
        }
        return taken;
    }
}
