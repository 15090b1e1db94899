package io.quorate.api.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.group.ViewReads;
import io.quorate.call.GrpcErrors;
import io.quorate.call.WireKeys;
import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Selection;
import io.quorate.core.state.mvcc.KeyPage;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the pages of one range to its caller. Whenever the call can take more, a task on the pool
 * reads and sends. At most one such task runs at a time, and no thread waits for it. Between pages
 * it remembers only its position. If the caller reads nothing for long, it also closes its view,
 * and takes another when the caller goes on.
 */
final class RangePager {

    /** The size of a page, in bytes of keys and values. */
    private static final int PAGE_BYTES = 1 << 20;

    /**
     * How long a view stays open while the caller reads nothing. An open view keeps the store from
     * reclaiming space.
     */
    private static final long IDLE_SECONDS_MAX = 10;

    /** The source of a range's keys. Its methods are never called concurrently. */
    interface Source {

        ResponseHeader header();

        /** Opens a cursor at a key. It may take long to find the first key. */
        RangeCursor open(Bytes start);

        /** Counts the range's keys from {@code start} on, which may take long. */
        long count(Bytes start);

        boolean isOpen();

        /** Closes the view. Does nothing the second time. */
        void close();

        /**
         * Requests another source of the same range at the same revision, which {@link #begin}
         * takes. Does nothing the second time.
         */
        void reopen();
    }

    private final ServerCallStreamObserver<RangeResponse> call;
    private final RangeContent content;
    private final Selection.Order order;

    /** Whether the caller wants only the count of all keys, so that no rows have to be fetched. */
    private final boolean countsAll;

    private final ViewReads reads;

    /** How many tasks were requested since the running one began; 0 if none runs. */
    private final AtomicInteger scheduled = new AtomicInteger();

    /** The idle timer. Cancel it early: while pending, it keeps the whole call on the heap. */
    private CompletableFuture<Void> idleTimer = CompletableFuture.completedFuture(null);

    private volatile Optional<Source> source = Optional.empty();
    private Optional<RangeCursor> cursor = Optional.empty();

    /** Where the next cursor begins: the next key, or the start of a sorted range. */
    private Bytes next;

    private long left;
    private long count;
    private long lastPageNanos = System.nanoTime();
    private boolean isFinished;

    /**
     * @param start the first key
     */
    RangePager(
            ServerCallStreamObserver<RangeResponse> call,
            Bytes start,
            Selection selection,
            RangeContent content,
            ViewReads reads) {
        this.call = call;
        this.next = start;
        this.left = selection.limit();
        this.order = selection.order();
        this.content = content;
        this.countsAll =
                content == RangeContent.RANGE_CONTENT_COUNT
                        && selection.limit() == Long.MAX_VALUE
                        && selection.filter().equals(Selection.Filter.ALL);
        this.reads = reads;
        // gRPC accepts these handlers only before the service method returns.
        call.setOnReadyHandler(this::schedule);
        call.setOnCancelHandler(this::schedule);
    }

    /** Sends pages from a source, beginning where the last one ended. */
    void begin(Source from) {
        source = Optional.of(from);
        schedule();
    }

    private void schedule() {
        if (source.isEmpty()) return;
        if (scheduled.getAndIncrement() == 0) reads.pool().execute(this::pump);
    }

    private void pump() {
        for (int seen = scheduled.get(); seen != 0; seen = scheduled.addAndGet(-seen)) {
            Source from = source.orElseThrow();
            if (isFinished) from.close();
            else send(from);
        }
    }

    private void send(Source from) {
        try {
            while (!isFinished && !call.isCancelled() && call.isReady() && hasCapacity()) {
                if (!from.isOpen()) {
                    from.reopen();
                    return;
                }
                if (countsAll) sendCount(from);
                else sendKeys(from);
            }
            if (!isFinished && call.isCancelled()) finish(from);
            else if (!isFinished) pause(from);
        } catch (IllegalStateException storeIsClosed) {
            finish(from);
            reads.failAsStopping(call);
        }
    }

    private void sendCount(Source from) {
        long keys = from.count(next);
        if (call.isCancelled()) return;
        call.onNext(
                RangeResponse.newBuilder()
                        .setHeader(from.header())
                        .setLast(true)
                        .setCount(keys)
                        .build());
        call.onCompleted();
        finish(from);
    }

    private void sendKeys(Source from) {
        if (cursor.isEmpty()) cursor = Optional.of(open(from));
        if (cursor.get().isTooLargeToSort()) refuse(from);
        else sendPage(from, cursor.get());
    }

    /**
     * Opens a cursor at the current position. A sorted range is read from its start again, skipping
     * the keys already sent.
     */
    private RangeCursor open(Source from) {
        RangeCursor opened = from.open(next);
        if (order.isSorted()) opened.skip(count);
        return opened;
    }

    /**
     * Frees memory while the caller is not reading: closes the cursor, and after a long wait the
     * view. A sorted range keeps its cursor as long as the view.
     */
    private void pause(Source from) {
        long nanos = System.nanoTime() - lastPageNanos;
        boolean isLong =
                nanos >= TimeUnit.SECONDS.toNanos(IDLE_SECONDS_MAX) || reads.isUnderPressure();
        if (isLong || !order.isSorted()) closeCursor();
        if (isLong) closeView(from);
        else if (idleTimer.isDone()) startIdleTimer();
    }

    private void startIdleTimer() {
        idleTimer =
                new CompletableFuture<Void>()
                        .completeOnTimeout(null, IDLE_SECONDS_MAX, TimeUnit.SECONDS);
        var _ = idleTimer.thenRun(this::schedule);
    }

    private void closeView(Source from) {
        idleTimer.cancel(false);
        from.close();
    }

    private void closeCursor() {
        cursor.ifPresent(RangeCursor::close);
        cursor = Optional.empty();
    }

    /** Whether there is memory for another response. If not, this call continues when there is. */
    private boolean hasCapacity() {
        if (reads.responseBudget().hasCapacity()) return true;
        reads.responseBudget().whenAvailable(this::schedule);
        return false;
    }

    private void refuse(Source from) {
        Responses.fail(call, GrpcErrors.tooMuchToSort());
        finish(from);
    }

    private void sendPage(Source from, RangeCursor cursor) {
        KeyPage page = cursor.next(left, PAGE_BYTES);
        lastPageNanos = System.nanoTime();
        left -= page.versions().size();
        if (!order.isSorted() && !page.versions().isEmpty()) {
            next = successor(page.versions().getLast().key());
        }
        boolean last = page.last() || left == 0;
        count += page.versions().size();
        boolean isCounted = content == RangeContent.RANGE_CONTENT_COUNT;
        if (!isCounted || last) {
            var response =
                    RangeResponse.newBuilder()
                            .setHeader(from.header())
                            .setLast(last)
                            .setMore(last && !page.last());
            if (isCounted) response.setCount(count);
            else page.versions().forEach(live -> response.addKvs(toWire(live)));
            call.onNext(response.build());
        }
        if (!last) return;
        call.onCompleted();
        finish(from);
    }

    /** The first possible key after a key. */
    private static Bytes successor(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.toArray(), key.size() + 1));
    }

    private KeyValue toWire(KeyVersion live) {
        var key = Payloads.toWire(live.key());
        return content == RangeContent.RANGE_CONTENT_KEYS
                ? WireKeys.keyAlone(key, live.version())
                : WireKeys.keyValue(key, live.version());
    }

    private void finish(Source from) {
        isFinished = true;
        closeCursor();
        closeView(from);
    }
}
