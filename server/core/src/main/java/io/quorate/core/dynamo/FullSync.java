package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingStatus;
import io.quorate.core.dynamo.api.RowPage;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Full anti-entropy with one peer, called a "walk" in messages and metrics. It merges the rows of
 * all keys in key order, including keys that the peer lacks. At the end, it merges the version
 * vector that the peer had at the start into this replica's version vector. Rows are never
 * overwritten, because this replica may have the only copy of a write.
 */
final class FullSync {

    /** How many times a page is requested before the full sync is abandoned. */
    private static final int TRIES_MAX = 6;

    enum End {
        COMPLETE,
        GIVEN_UP
    }

    private final RingContext ctx;
    private final NodeId peer;
    private final Consumer<End> then;
    private final Timers.Timer retryTimer;
    private RingMessage.FullSyncRequest request;
    private DotSet seenAtStart = DotSet.NONE;
    private boolean isOver;

    FullSync(RingContext ctx, NodeId peer, Consumer<End> then) {
        this.ctx = ctx;
        this.peer = peer;
        this.then = then;
        this.retryTimer = ctx.timers.timer();
        continueAt(Bytes.EMPTY);
    }

    NodeId peer() {
        return peer;
    }

    /** The peer's version vector at the first page. */
    DotSet seenAtStart() {
        return seenAtStart;
    }

    private void continueAt(Bytes key) {
        retryTimer.cancel();
        request = new RingMessage.FullSyncRequest(ctx.nextId(), key);
        ctx.buffer.whenDurable(() -> sendRequest(1));
    }

    private void sendRequest(int tries) {
        if (isOver) return;
        ctx.send(peer, request);
        retryTimer.set(
                tries * RingContext.RESEND_NANOS,
                tries < TRIES_MAX ? () -> sendRequest(tries + 1) : this::giveUp);
    }

    void onPage(RingMessage.FullSyncResponse response) {
        if (response.id() != request.id() || !ctx.acceptsRows()) return;
        RowPage theirs = response.page();
        if (request.from().isEmpty()) seenAtStart = theirs.seen();
        ctx.merger.setFullSyncProgress(seenAtStart, request.from());
        List<RowPage> both = List.of(theirs, ctx.buffer.page(request.from(), theirs.next()));
        Optional<Bytes> next = RowPage.end(both);
        boolean hasLostWrites = !theirs.seen().covers(seenAtStart);
        if (hasLostWrites || !mergeAll(RowPage.keys(both), theirs)) {
            giveUp();
        } else if (next.isPresent()) {
            ctx.merger.setFullSyncProgress(seenAtStart, next.get());
            continueAt(next.get());
        } else {
            ctx.merger.setClock(
                    ctx.buffer.clock().withClosed(response.closed()).withSeen(seenAtStart));
            ctx.count(RingStatus.Count.WALKS);
            end(End.COMPLETE);
        }
    }

    private boolean mergeAll(Set<Bytes> keys, RowPage theirs) {
        for (Bytes key : keys) {
            RowMerger.Result result = ctx.merger.merge(key, theirs.filled(key), DotSet.NONE);
            if (result == RowMerger.Result.TOO_LARGE) return false;
            if (result == RowMerger.Result.CHANGED) ctx.count(RingStatus.Count.ROWS_PULLED);
        }
        return true;
    }

    void giveUp() {
        end(End.GIVEN_UP);
    }

    private void end(End how) {
        isOver = true;
        retryTimer.cancel();
        ctx.merger.setFullSyncProgress(DotSet.NONE, Bytes.EMPTY);
        then.accept(how);
    }
}
