package io.quorate.adapter.grpc.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.adapter.grpc.access.ViewReads;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.WireKeys;
import io.quorate.adapter.grpc.transport.Answers;
import io.quorate.adapter.grpc.transport.Payloads;
import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Selection;
import io.quorate.core.state.Page;
import io.quorate.core.state.RangeCursor;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends the pages of one range to its caller. Whenever the call can take more, a task on the pool
 * reads and sends. At most one such task runs at a time, and no thread waits for it. Between pages
 * it remembers only its position. If the caller reads nothing for long, it also closes its view,
 * and takes another when the caller goes on.
 */
final class RangePages {

    /** The size of a page, in bytes of keys and values. */
    private static final int PAGE_BYTES = 1 << 20;

    /**
     * How long a view stays open while the caller reads nothing. An open view keeps the store from
     * reclaiming space.
     */
    private static final long REST_SECONDS = 10;

    /** The source of a range's keys. All its methods are called by tasks that follow each other. */
    interface Source {

        ResponseHeader header();

        /** Opens a cursor at a key. It may take long to find the first key. */
        RangeCursor open(Bytes start);

        boolean isOpen();

        /** Closes the view. Does nothing the second time. */
        void close();

        /**
         * Requests another source of the same range at the same revision, which {@link #begin}
         * takes. Does nothing the second time.
         */
        void again();
    }

    private final ServerCallStreamObserver<RangeResponse> call;
    private final RangeContent content;
    private final Selection.Order order;
    private final ViewReads reads;
    private final Executor later;

    /** How many tasks were requested since the running one began; 0 if none runs. */
    private final AtomicInteger wanted = new AtomicInteger();

    private final AtomicBoolean isLookDue = new AtomicBoolean();
    private volatile Optional<Source> source = Optional.empty();
    private Optional<RangeCursor> cursor = Optional.empty();

    /** Where the next cursor begins: the next key, or the start of a sorted range. */
    private Bytes next;

    private long left;
    private long count;
    private long lastPageNanos = System.nanoTime();
    private boolean isOver;

    /**
     * @param start the first key
     */
    RangePages(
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
        this.reads = reads;
        this.later =
                CompletableFuture.delayedExecutor(REST_SECONDS, TimeUnit.SECONDS, reads.pool());
        // A call accepts handlers only before anything waits.
        call.setOnReadyHandler(this::want);
        call.setOnCancelHandler(this::want);
    }

    /** Sends pages from a source, beginning where the last one ended. */
    void begin(Source from) {
        source = Optional.of(from);
        want();
    }

    private void want() {
        if (source.isEmpty()) return;
        if (wanted.getAndIncrement() == 0) reads.pool().execute(this::pump);
    }

    private void pump() {
        for (int seen = wanted.get(); seen != 0; seen = wanted.addAndGet(-seen)) {
            Source from = source.orElseThrow();
            if (isOver) from.close();
            else send(from);
        }
    }

    private void send(Source from) {
        try {
            while (!isOver && !call.isCancelled() && call.isReady() && hasRoom()) {
                if (!from.isOpen()) {
                    from.again();
                    return;
                }
                if (cursor.isEmpty()) cursor = Optional.of(open(from));
                if (cursor.get().isTooMuch()) refuse(from);
                else sendPage(from, cursor.get());
            }
            if (!isOver && call.isCancelled()) over(from);
            else if (!isOver) pause(from);
        } catch (IllegalStateException storeIsClosed) {
            over(from);
            reads.stopping(call);
        }
    }

    /** A sorted range is read from its start again. Its position is the number of its next key. */
    private RangeCursor open(Source from) {
        RangeCursor opened = from.open(next);
        if (order.isSorted()) opened.skip(count);
        return opened;
    }

    /** Closes the cursor, because it holds the current row, or everything that it has sorted. */
    private void pause(Source from) {
        long nanos = System.nanoTime() - lastPageNanos;
        boolean isLong = nanos >= TimeUnit.SECONDS.toNanos(REST_SECONDS) || reads.isCrowded();
        if (isLong || !order.isSorted()) closeCursor();
        if (isLong) from.close();
        else if (isLookDue.compareAndSet(false, true)) later.execute(this::lookAgain);
    }

    private void lookAgain() {
        isLookDue.set(false);
        want();
    }

    private void closeCursor() {
        cursor.ifPresent(RangeCursor::close);
        cursor = Optional.empty();
    }

    /** Whether there is memory for another response. If not, this call continues when there is. */
    private boolean hasRoom() {
        if (reads.answers().hasRoom()) return true;
        reads.answers().whenRoom(this::want);
        return false;
    }

    private void refuse(Source from) {
        Answers.fail(call, Failures.tooMuchToSort());
        over(from);
    }

    private void sendPage(Source from, RangeCursor cursor) {
        Page page = cursor.next(left, PAGE_BYTES);
        lastPageNanos = System.nanoTime();
        left -= page.versions().size();
        if (!order.isSorted() && !page.versions().isEmpty()) {
            next = behind(page.versions().getLast().key());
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
            else page.versions().forEach(live -> response.addKvs(shown(live)));
            call.onNext(response.build());
        }
        if (!last) return;
        call.onCompleted();
        over(from);
    }

    /** The first possible key after a key. */
    private static Bytes behind(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.toArray(), key.size() + 1));
    }

    private KeyValue shown(KeyVersion live) {
        var key = Payloads.toWire(live.key());
        return content == RangeContent.RANGE_CONTENT_KEYS
                ? WireKeys.keyAlone(key, live.version())
                : WireKeys.keyValue(key, live.version());
    }

    private void over(Source from) {
        isOver = true;
        closeCursor();
        from.close();
    }
}
