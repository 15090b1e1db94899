package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingMessage.Coordinate;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingSession;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Coordinates writes (Dynamo, section 4.5). It admits a write, assigns its write id and fsyncs it.
 * Normally it sends the row to the other replicas only after the fsync. If the fsync takes too
 * long, it sends the row anyway, and all W acknowledgements must come from other replicas. Without
 * this fallback, one hung disk would fail every write that its node coordinates.
 */
final class WriteCoordinator {

    /** The memory charged for a write that waits for its session's earlier writes to arrive. */
    private static final int WAITING_BYTES = 8 << 10;

    /** A write waits for the local fsync for half its remaining timeout, within these bounds. */
    private static final long DISK_WAIT_NANOS_MIN = 100_000_000;

    private static final long DISK_WAIT_NANOS_MAX = 500_000_000;

    private record UnsyncedWrite(
            long number,
            Coordinate write,
            LocalWriter.Written written,
            CallContext callContext,
            Timers.Timer slowDisk) {}

    private record WaitingWrite(
            Coordinate write, CallContext callContext, Timers.Timer sessionTimer) {}

    private final RingContext ctx;
    private final LocalWriter localWriter;
    private final RowReplicator replicator;
    private final List<WaitingWrite> waiting = new ArrayList<>();

    /** The writes that wait for the local fsync before they are replicated, oldest first. */
    private final Queue<UnsyncedWrite> unsynced = new ArrayDeque<>();

    private long writes;

    WriteCoordinator(RingContext ctx, RowReplicator replicator) {
        this.ctx = ctx;
        this.localWriter = new LocalWriter(ctx);
        this.replicator = replicator;
    }

    void onCoordinate(NodeId from, Coordinate write) {
        long timeout = Math.min(write.timeoutNanos(), RequestDispatcher.TIMEOUT_NANOS_MAX);
        long left = from.equals(ctx.self) ? timeout : ctx.nanosLeftOf(timeout);
        Consumer<RingReply> callback =
                reply -> {
                    ctx.shutdown.onWriteEnded();
                    if (reply instanceof RingReply.Done) ctx.shutdown.onResponseSent(from);
                    var outcome = (RingReply.WriteReply) reply;
                    ctx.send(from, new RingMessage.Coordinated(write.id(), outcome));
                };
        ctx.shutdown.onWriteStarted();
        admit(write, left, callback);
    }

    /**
     * Deletes a key's expired values with an ordinary write. The key must have at least one expired
     * value. Runs {@code refused} at once if this replica cannot accept a write now.
     */
    void expire(Bytes key, Runnable refused) {
        long timeout = RequestDispatcher.TIMEOUT_NANOS_MAX;
        var write =
                new Coordinate(
                        0,
                        key,
                        new Mutation.Expire(),
                        Row.NONE,
                        1,
                        RingRequest.QuorumMode.REPLICAS,
                        timeout,
                        RingSession.NONE,
                        0,
                        false,
                        false);
        Consumer<RingReply> callback =
                reply -> {
                    if (reply instanceof RingReply.Refused) refused.run();
                };
        admit(write, timeout, callback);
    }

    private void admit(Coordinate write, long timeoutNanos, Consumer<RingReply> then) {
        long deadline = ctx.timers.nowNanos() + timeoutNanos;
        int w = ctx.w(write.w());
        RingSession session = write.session();
        long waitNanos = write.sessionWaitNanos();
        admit(write, new CallContext(w, deadline, session, waitNanos, write.needsContext(), then));
    }

    private void admit(Coordinate write, CallContext callContext) {
        Optional<RingReply.Refused> whyRefuse = whyRefuse(write);
        if (whyRefuse.isPresent()) callContext.complete(whyRefuse.get());
        else if (callContext.nanosLeft(ctx.timers) == 0) callContext.complete(RingRefusals.EXPIRED);
        else if (isBehind(write)) await(new WaitingWrite(write, callContext, ctx.timers.timer()));
        else write(write, callContext);
    }

    private Optional<RingReply.Refused> whyRefuse(Coordinate write) {
        if (!ctx.is(ReplicaCondition.SERVING) || ctx.shutdown.isBegun())
            return Optional.of(RingRefusals.NOT_SERVING);
        if (ctx.isDiskStalled) return Optional.of(RingRefusals.DISK_STALLED);
        if (write.mutation().isDelete() ? !ctx.hasSpaceForDeletes() : !ctx.hasSpace)
            return Optional.of(RingRefusals.NO_SPACE);
        if (ctx.buffer.isCongested() || ctx.isOverMemoryLimit())
            return Optional.of(RingRefusals.OVERLOADED);
        int available = ctx.peerSelector.alive(ctx.ring().replicas()).size();
        if (write.quorumMode() == RingRequest.QuorumMode.SLOPPY)
            available += replicator.hintHolders().size();
        int w = ctx.w(write.w());
        if (available < w) return Optional.of(RingRefusals.tooFew(available, w));
        boolean isLost = ctx.buffer.clock().hasLost(write.session().requiredForWrite());
        return isLost ? Optional.of(RingRefusals.LOST) : Optional.empty();
    }

    private boolean isBehind(Coordinate write) {
        return !ctx.buffer.clock().seen().covers(write.session().requiredForWrite());
    }

    private void await(WaitingWrite one) {
        waiting.add(one);
        ctx.reserve(WAITING_BYTES + one.write.bytes());
        one.sessionTimer.set(
                one.callContext.sessionNanosLeft(ctx.timers),
                () -> {
                    release(one);
                    one.callContext.complete(RingRefusals.BEHIND);
                });
        ctx.clockExchange.exchangeSoon();
    }

    private void release(WaitingWrite one) {
        waiting.remove(one);
        ctx.reserve(-WAITING_BYTES - one.write.bytes());
        one.sessionTimer.cancel();
    }

    /** Resumes the waiting writes whose session dependencies have now arrived. */
    void onClockAdvanced() {
        for (WaitingWrite one : List.copyOf(waiting)) {
            if (isBehind(one.write)) continue;
            release(one);
            ctx.timers.defer(() -> admit(one.write, one.callContext));
        }
    }

    private void write(Coordinate write, CallContext callContext) {
        switch (localWriter.apply(write)) {
            case LocalWriter.Rejected(RingReply.Refused why) -> callContext.complete(why);
            case LocalWriter.Written written -> {
                Timers.Timer slowDisk = ctx.timers.timer();
                awaitDisk(new UnsyncedWrite(++writes, write, written, callContext, slowDisk));
            }
        }
    }

    private void awaitDisk(UnsyncedWrite one) {
        unsynced.add(one);
        ctx.buffer.whenDurable(() -> replicateUpTo(one, List.of(ctx.self)));
        long halfLeft = one.callContext.nanosLeft(ctx.timers) / 2;
        long waitNanos = Math.clamp(halfLeft, DISK_WAIT_NANOS_MIN, DISK_WAIT_NANOS_MAX);
        one.slowDisk.set(waitNanos, () -> replicateUnsynced(one));
    }

    private void replicateUnsynced(UnsyncedWrite one) {
        if (ctx.dotAllocator.isUniqueAfterCrash(unsynced.element().written.dot())
                && ctx.dotAllocator.isUniqueAfterCrash(one.written.dot())) {
            replicateUpTo(one, List.of());
        } else if (one.callContext.nanosLeft(ctx.timers) > 0) {
            one.slowDisk.set(DISK_WAIT_NANOS_MIN, () -> replicateUnsynced(one));
        }
    }

    /**
     * Replicates the waiting writes, oldest first, up to {@code last}. The order matters, because a
     * later row's causal context covers the earlier writes. A replica that got the later row first
     * would believe that it had already seen the earlier writes.
     */
    private void replicateUpTo(UnsyncedWrite last, List<NodeId> have) {
        while (!unsynced.isEmpty() && unsynced.element().number <= last.number) {
            UnsyncedWrite one = unsynced.remove();
            one.slowDisk.cancel();
            long timeoutNanos = one.callContext.nanosLeft(ctx.timers);
            var goal = new RowReplicator.Goal(one.write.w(), one.write.quorumMode(), timeoutNanos);
            Consumer<RowReplicator.Copies> then =
                    copies -> one.callContext.complete(reply(one.write, one.written, copies));
            replicator.write(
                    one.write.key(), one.written.row(), one.written.dot(), have, goal, then);
        }
    }

    private RingReply reply(
            Coordinate write, LocalWriter.Written written, RowReplicator.Copies copies) {
        // If the outcome is unknown, a retry needs the context to replace this write.
        boolean signs = write.needsContext() || !copies.areEnough();
        var receipt =
                new RingReply.Receipt(
                        written.dot(),
                        signs ? ctx.signer.sign(write.key(), written.context()) : Bytes.EMPTY,
                        written.superseded(),
                        written.row().values().size(),
                        copies.replicas(),
                        copies.hints());
        if (copies.areEnough())
            return new RingReply.Done(
                    receipt, sessionAfter(write.session(), written.dot()), written.sum());
        int took = copies.replicas().size();
        String why =
                "only " + took + " of " + ctx.w(write.w()) + " replicas took the write in time";
        // If no replica has the write on disk, return no causal context (receipt) for it. That
        // context would make readers wait for a write that may be lost.
        return new RingReply.Unknown(why, took == 0 ? Optional.empty() : Optional.of(receipt));
    }

    /**
     * Adds a write's id to the client's session. Each restart of this replica begins a new range of
     * ids, which would make the session token grow. So if the session already has a write from
     * before this replica's restart, all the replica's ids from before the restart are added too,
     * and the ranges merge. The ids of lost writes are left out.
     */
    private RingSession sessionAfter(RingSession session, Dot dot) {
        NodeClock clock = ctx.buffer.durable().clock();
        RingSession with = session.withWritten(DotSet.of(dot).gapless());
        DotSet past = DotSet.before(dot.seat(), dot.incarnation());
        DotSet earlier = session.written().intersect(past);
        if (earlier.isEmpty() || !clock.seen().covers(past) || clock.hasLost(earlier)) return with;
        return with.withWritten(past.without(clock.lost(DotSet.NONE)));
    }
}
