package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingInput;
import io.quorate.core.dynamo.api.RingMessage;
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
 * Coordinates writes (Dynamo, section 4.5): admits a write, assigns its dot, fsyncs it, and only
 * then sends its row to the other replicas. If the fsync takes too long, the row is sent anyway,
 * and the other replicas alone make up W. Otherwise one hung disk would fail every write that it
 * had accepted.
 */
final class WriteCoordinator {

    /**
     * The memory charged for each waiting write beyond its message. It also bounds their number.
     */
    private static final int WAITING_BYTES = 8 << 10;

    /** A write waits for the local fsync for half its remaining timeout, within these bounds. */
    private static final long DISK_WAIT_NANOS_MIN = 100_000_000;

    private static final long DISK_WAIT_NANOS_MAX = 500_000_000;

    private record UnsyncedWrite(
            long number,
            RingMessage.Coordinate write,
            LocalWriter.Written written,
            CallContext callContext,
            Timers.Timer slowDisk) {}

    private record WaitingWrite(
            RingMessage.Coordinate write, CallContext callContext, Timers.Timer sessionTimer) {}

    private final RingContext ctx;
    private final LocalWriter localWriter;
    private final DotAllocator dotAllocator;
    private final RowReplicator replicator;
    private final ClockExchange clockExchange;
    private final GracefulShutdown shutdown;
    private final List<WaitingWrite> waiting = new ArrayList<>();

    /** The writes that have a dot and are not sent yet, oldest first. */
    private final Queue<UnsyncedWrite> unsynced = new ArrayDeque<>();

    private long writes;
    private boolean isDiskStalled;

    WriteCoordinator(
            RingContext ctx,
            LocalWriter localWriter,
            DotAllocator dotAllocator,
            RowReplicator replicator,
            ClockExchange clockExchange,
            GracefulShutdown shutdown) {
        this.ctx = ctx;
        this.localWriter = localWriter;
        this.dotAllocator = dotAllocator;
        this.replicator = replicator;
        this.clockExchange = clockExchange;
        this.shutdown = shutdown;
    }

    void onDiskStall(RingInput.DiskStall disk) {
        isDiskStalled = disk.isStalled();
    }

    void onCoordinate(NodeId from, RingMessage.Coordinate write) {
        long timeout = Math.min(write.timeoutNanos(), RequestDispatcher.TIMEOUT_NANOS_MAX);
        long left = from.equals(ctx.self) ? timeout : ctx.nanosLeftOf(timeout);
        Consumer<RingReply> callback =
                reply -> {
                    shutdown.onWriteEnded();
                    if (reply instanceof RingReply.Done) shutdown.onResponseSent(from);
                    ctx.send(
                            from,
                            new RingMessage.Coordinated(write.id(), (RingReply.WriteReply) reply));
                };
        shutdown.onWriteStarted();
        admit(
                write,
                new CallContext(
                        ctx.w(write.w()),
                        ctx.timers.nowNanos() + left,
                        write.session(),
                        write.sessionWaitNanos(),
                        callback));
    }

    /**
     * Deletes a key's expired values with an ordinary write. The key must have at least one.
     *
     * @param refused runs at once if this replica cannot accept a write now
     */
    void expire(Bytes key, Runnable refused) {
        long timeout = RequestDispatcher.TIMEOUT_NANOS_MAX;
        admit(
                new RingMessage.Coordinate(
                        0,
                        key,
                        new Mutation.Expire(),
                        Row.NONE,
                        1,
                        RingRequest.QuorumMode.REPLICAS,
                        timeout,
                        RingSession.NONE,
                        0,
                        false),
                new CallContext(
                        1,
                        ctx.timers.nowNanos() + timeout,
                        RingSession.NONE,
                        0,
                        reply -> {
                            if (reply instanceof RingReply.Refused) refused.run();
                        }));
    }

    private void admit(RingMessage.Coordinate write, CallContext callContext) {
        Optional<RingReply.Refused> whyRefuse = whyRefuse(write);
        if (whyRefuse.isPresent()) callContext.complete(whyRefuse.get());
        else if (callContext.nanosLeft(ctx.timers) == 0) callContext.complete(RingRefusals.EXPIRED);
        else if (isBehind(write)) await(new WaitingWrite(write, callContext, ctx.timers.timer()));
        else write(write, callContext);
    }

    private Optional<RingReply.Refused> whyRefuse(RingMessage.Coordinate write) {
        if (!ctx.is(ReplicaCondition.SERVING) || shutdown.isBegun())
            return Optional.of(RingRefusals.NOT_SERVING);
        if (isDiskStalled) return Optional.of(RingRefusals.DISK_STALLED);
        if (write.mutation().isDelete() ? !ctx.hasSpaceForDeletes() : !ctx.hasSpace())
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

    private boolean isBehind(RingMessage.Coordinate write) {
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
        clockExchange.exchangeSoon();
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

    private void write(RingMessage.Coordinate write, CallContext callContext) {
        switch (localWriter.apply(write)) {
            case LocalWriter.Rejected(RingReply.Refused why) -> callContext.complete(why);
            case LocalWriter.Written written ->
                    awaitDisk(
                            new UnsyncedWrite(
                                    ++writes, write, written, callContext, ctx.timers.timer()));
        }
    }

    private void awaitDisk(UnsyncedWrite one) {
        unsynced.add(one);
        ctx.buffer.whenDurable(() -> replicateUpTo(one, List.of(ctx.self)));
        one.slowDisk.set(
                Math.clamp(
                        one.callContext.nanosLeft(ctx.timers) / 2,
                        DISK_WAIT_NANOS_MIN,
                        DISK_WAIT_NANOS_MAX),
                () -> replicateUnsynced(one));
    }

    private void replicateUnsynced(UnsyncedWrite one) {
        if (dotAllocator.isUniqueAfterCrash(unsynced.element().written.dot())
                && dotAllocator.isUniqueAfterCrash(one.written.dot())) {
            replicateUpTo(one, List.of());
        } else if (one.callContext.nanosLeft(ctx.timers) > 0) {
            one.slowDisk.set(DISK_WAIT_NANOS_MIN, () -> replicateUnsynced(one));
        }
    }

    /**
     * Replicates the waiting writes in order up to {@code last}. Order matters, since a row's
     * causal context covers the earlier writes too.
     */
    private void replicateUpTo(UnsyncedWrite last, List<NodeId> have) {

        while (!unsynced.isEmpty() && unsynced.element().number <= last.number) {
            UnsyncedWrite one = unsynced.remove();
            one.slowDisk.cancel();
            replicate(one.write, one.written, one.callContext, have);
        }
    }

    private void replicate(
            RingMessage.Coordinate write,
            LocalWriter.Written written,
            CallContext callContext,
            List<NodeId> have) {
        var goal =
                new RowReplicator.Goal(
                        write.w(), write.quorumMode(), callContext.nanosLeft(ctx.timers));
        replicator.write(
                write.key(),
                written.row(),
                written.dot(),
                have,
                goal,
                copies -> callContext.complete(reply(write, written, copies)));
    }

    private RingReply reply(
            RingMessage.Coordinate write,
            LocalWriter.Written written,
            RowReplicator.Copies copies) {
        var receipt =
                new RingReply.Receipt(
                        written.dot(),
                        ctx.signer.sign(write.key(), written.context()),
                        written.superseded(),
                        written.row().values().size(),
                        copies.replicas(),
                        copies.hints());
        if (copies.areEnough())
            return new RingReply.Done(
                    receipt, sessionAfter(write.session(), written.dot()), written.sum());
        String why =
                "only "
                        + copies.replicas().size()
                        + " of "
                        + ctx.w(write.w())
                        + " replicas took the write in time";
        // Omit the receipt if no replica has the write on disk: the receipt's causal context would
        // make readers wait for a write that may be lost.
        return new RingReply.Unknown(
                why, Optional.of(receipt).filter(_ -> !copies.replicas().isEmpty()));
    }

    /**
     * Adds a write's dot (id) to the session. Also adds all dots from this replica's earlier
     * starts, so that the token holds one range instead of one per restart, unless that could hide
     * a lost write.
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
