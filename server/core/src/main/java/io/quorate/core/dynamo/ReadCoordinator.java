package io.quorate.core.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RingRequest;
import io.quorate.core.dynamo.api.RingRequest.RepairMode;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowStore;
import io.quorate.core.dynamo.api.ScanRange;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Coordinates quorum reads: gathers pages of rows from R replicas, or from more if the session's
 * guarantees require it. It needs no local rows, so any member can coordinate.
 */
final class ReadCoordinator {

    /** The hedging delay: after this time, a read also asks the remaining replicas. */
    private static final long HEDGE_NANOS = 20_000_000;

    private final RingContext ctx;
    private final RowReplicator replicator;
    private final Map<Long, Read> reads = new LinkedHashMap<>();

    /** A moving average of page sizes. A read reserves this much memory per replica up front. */
    private long averagePageBytes;

    ReadCoordinator(RingContext ctx, RowReplicator replicator) {
        this.ctx = ctx;
        this.replicator = replicator;
    }

    void get(RingRequest.Get get, CallContext callContext) {
        var span = ScanRange.of(get.key());
        if (callContext.quorum() == 1 && tryGetLocally(span, get, callContext)) return;
        new Read(span, get.repair(), callContext, merged -> merged.completeGet(get.key())).begin();
    }

    /**
     * Answers a get with R = 1 from this member's own row, without messages or timers. Returns
     * false if the get may have to wait, ask another replica, or fail.
     */
    private boolean tryGetLocally(ScanRange span, RingRequest.Get get, CallContext callContext) {
        boolean isReader =
                ctx.is(ReplicaCondition.SERVING) && ctx.ring().readers().contains(ctx.self);
        if (!isReader || ctx.isOverMemoryLimit()) return false;
        NodeClock clock = ctx.buffer.durable().clock();
        DotSet required = callContext.session().requiredForRead();
        DotSet lost = clock.lost(required);
        if (!clock.seen().covers(required) || required.intersects(lost)) return false;
        SortedMap<NodeId, RowPage> pages = new TreeMap<>();
        try {
            pages.put(ctx.self, ctx.stored.page(span, clock.seen()));
        } catch (RowStore.CorruptRowException corrupt) {
            return false; // The ordinary read reports the corruption, and asks the other replicas.
        }
        new ReadRepairer(ctx, replicator, get.repair(), callContext, pages, lost)
                .completeGet(get.key());
        return true;
    }

    void range(RingRequest.Range range, CallContext callContext) {
        int rowsMax = range.limit() == 0 ? Integer.MAX_VALUE : range.limit();
        var span = new ScanRange(range.from(), range.to(), rowsMax);
        new Read(span, range.repair(), callContext, merged -> merged.completeRange(rowsMax))
                .begin();
    }

    void onFetched(NodeId from, RingMessage.Fetched response) {
        averagePageBytes += (response.page().bytes() - averagePageBytes) / 8;
        Read read = reads.get(response.id());
        if (read != null) read.onPage(from, response);
    }

    /** Restarts the open reads after R or W has changed, as their responses may now be too few. */
    void onSettingsChanged() {
        List.copyOf(reads.values()).forEach(read -> read.refuse(RingRefusals.ALTERED));
    }

    void declined(NodeId from, long id) {
        Read read = reads.get(id);
        if (read != null && read.declined.add(from)) read.sendFetches(Integer.MAX_VALUE);
    }

    private final class Read {
        private final RingMessage.Fetch fetch;
        private final RepairMode repair;
        private final CallContext callContext;
        private final Consumer<ReadRepairer> then;
        private final SortedMap<NodeId, RowPage> pages = new TreeMap<>();
        private final Set<NodeId> asked = new TreeSet<>();
        private final Set<NodeId> declined = new TreeSet<>();
        private final Timers.Timer retryTimer = ctx.timers.timer();
        private final Timers.Timer deadline = ctx.timers.timer();
        private DotSet lost = DotSet.NONE;
        private long reservedBytes;
        private long pauseNanos = RingContext.RESEND_NANOS;
        private boolean isBehind;

        Read(
                ScanRange span,
                RepairMode repair,
                CallContext callContext,
                Consumer<ReadRepairer> then) {
            DotSet required = callContext.session().requiredForRead();
            this.fetch = new RingMessage.Fetch(ctx.nextId(), span, required);
            this.repair = repair;
            this.callContext = callContext;
            this.then = then;
        }

        void begin() {
            reads.put(fetch.id(), this);
            deadline.set(
                    callContext.nanosLeft(ctx.timers),
                    () -> refuse(RingRefusals.tooFew(pages.size(), callContext.quorum())));
            retryTimer.set(HEDGE_NANOS, this::retry);
            if (ctx.isOverMemoryLimit()) {
                refuse(RingRefusals.OVERLOADED);
            } else {
                reserve(averagePageBytes * callContext.quorum());
                sendFetches(callContext.quorum());
            }
        }

        /** Sends fetches until {@code count} replicas have been asked. */
        void sendFetches(int count) {
            List<NodeId> available = ctx.peerSelector.alive(ctx.ring().readers());
            available.removeAll(declined);
            if (available.size() < callContext.quorum()) {
                refuse(RingRefusals.tooFew(available.size(), callContext.quorum()));
                return;
            }
            for (NodeId replica : available) {
                if (asked.size() < count && asked.add(replica)) ctx.send(replica, fetch);
            }
        }

        private void retry() {
            asked.removeAll(pages.keySet());
            asked.forEach(ctx.peerSelector::suspect);
            asked.clear();
            if (!isBehind) asked.addAll(pages.keySet());
            retryTimer.set(pauseNanos, this::retry);
            if (!isBehind) pauseNanos *= 2;
            sendFetches(Integer.MAX_VALUE);
        }

        void onPage(NodeId from, RingMessage.Fetched response) {
            pages.put(from, response.page());
            pages.keySet().retainAll(ctx.ring().replicas());
            lost = lost.with(response.lost());
            DotSet seen = DotSet.NONE;
            long bytes = 0;
            for (RowPage page : pages.values()) {
                seen = seen.with(page.seen());
                bytes += page.bytes();
            }
            boolean hasGrown = bytes > reservedBytes;
            if (hasGrown) reserve(bytes);
            boolean hasQuorum = pages.size() >= callContext.quorum();
            if (fetch.requiredDots().intersects(lost)) {
                refuse(RingRefusals.LOST);
            } else if (hasQuorum && seen.covers(fetch.requiredDots())) {
                end();
                then.accept(new ReadRepairer(ctx, replicator, repair, callContext, pages, lost));
            } else if (hasGrown && ctx.isOverMemoryLimit()) {
                refuse(RingRefusals.OVERLOADED);
            } else if (hasQuorum && !isBehind) {
                awaitSessionWrites();
            }
        }

        private void awaitSessionWrites() {
            isBehind = true;
            deadline.set(
                    callContext.sessionNanosLeft(ctx.timers), () -> refuse(RingRefusals.BEHIND));
            sendFetches(Integer.MAX_VALUE);
        }

        private void reserve(long bytes) {
            ctx.reserve(bytes - reservedBytes);
            reservedBytes = bytes;
        }

        private void refuse(RingReply.Refused why) {
            end();
            callContext.complete(why);
        }

        private void end() {
            reads.remove(fetch.id());
            reserve(0);
            retryTimer.cancel();
            deadline.cancel();
        }
    }
}
