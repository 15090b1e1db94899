package io.quorate.api.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.FolderWalk;
import io.quorate.call.GrpcErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.call.Requests;
import io.quorate.call.WireKeys;
import io.quorate.call.memory.CallMeter;
import io.quorate.core.Bytes;
import io.quorate.core.access.Access;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Selection;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.replica.api.Failure;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.KeyValue;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves one range read, page by page, as fast as the client reads the pages. Whenever the client
 * is ready, a task in the thread pool reads and sends more. At most one such task runs at a time,
 * and no thread waits for the client. If the client stalls for long, the pager closes its snapshot
 * of the store, and opens a new snapshot when the client resumes.
 */
final class RangePager {

    /** The size of a page, in bytes of keys and values. */
    private static final int PAGE_BYTES = 1 << 20;

    /**
     * How long a stalled range read may keep its snapshot of the store open. An open snapshot
     * prevents the store from freeing disk space.
     */
    private static final long IDLE_SECONDS_MAX = 10;

    /**
     * How many sorted range reads a node may have open at once. Each holds megabytes of results
     * until its client reads them.
     */
    private static final int SORTS_MAX = 4;

    private final ServerCallStreamObserver<RangeResponse> call;
    private final FailureCallback caller;
    private final ViewReads reads;
    private final RangeContent content;
    private final Selection selection;
    private final FolderWalk folders;
    private final Bytes end;

    /**
     * The page's size limit in bytes if this read returns only one page; 0 for an ordinary read.
     * One-page reads serve a range that spans partitions: the caller fetches a page from each
     * partition and merges the pages.
     */
    private final int bytesMax;

    private final CallMeter meter = CallMeter.ofCall();

    /**
     * The number of wake-ups (calls of {@link #schedule}) that the page-sending task has not
     * handled yet; 0 if that task is not running.
     */
    private final AtomicInteger scheduled = new AtomicInteger();

    /**
     * A timer that fires if the client stops reading. It must be cancelled when it is not needed,
     * because a pending timer keeps the call in memory.
     */
    private CompletableFuture<Void> idleTimer = CompletableFuture.completedFuture(null);

    private volatile Optional<Source> source = Optional.empty();
    private Optional<RangeCursor> cursor = Optional.empty();

    /**
     * The key at which a new cursor starts: the first key not yet sent. A sorted read always uses
     * the start of the range.
     */
    private Bytes next;

    private long left;
    private long count;
    private long lastPageNanos = System.nanoTime();
    private boolean isFinished;

    private RangePager(
            ViewReads reads, RangeRequest request, ServerCallStreamObserver<RangeResponse> call) {
        this.call = call;
        this.caller = reads.names().failureCallback(call);
        this.reads = reads;
        this.content = request.getContent();
        this.selection = RangeSelection.of(request, () -> !call.isCancelled());
        this.folders = new FolderWalk(request);
        this.next = Requests.bytes(request.getStart());
        this.end = Requests.bytes(request.getEnd());
        this.left = selection.limit();
        boolean isOnePage =
                request.getContext().getInPartition()
                        && !isSorted()
                        && content != RangeContent.RANGE_CONTENT_COUNT;
        this.bytesMax =
                isOnePage
                        ? (int) Math.min(PAGE_BYTES, Integer.toUnsignedLong(request.getBytesMax()))
                        : 0;
        // gRPC accepts these handlers only before the service method returns.
        call.setOnReadyHandler(this::schedule);
        call.setOnCancelHandler(this::schedule);
    }

    /** Begins a range read. Throws a gRPC error if the request is invalid. */
    static void begin(
            ViewReads reads, RangeRequest request, ServerCallStreamObserver<RangeResponse> call) {
        ReadLevel level = ReadLevel.of(request.getContext(), reads.headers());
        Requests.checkRange(request);
        var pager = new RangePager(reads, request, call);
        Bytes start = pager.next;
        ReadGuard guard = Permit.ofCall().reading(id -> new Keys.Range(id, start, pager.end));
        String name = request.getContext().getKeyspace();
        if (level instanceof ReadLevel.AtRevision(long asked))
            guard = new SameKeyspaceGuard(guard, reads.names(), name, asked);
        reads.begin(level, name, guard, pager.caller, pager::use);
    }

    /**
     * Checks the permissions for a read at a past revision. If the keyspace was deleted and
     * recreated under the same name, also refuses a revision that may belong to the old keyspace.
     */
    private record SameKeyspaceGuard(
            ReadGuard rights, KeyspaceResolver names, String name, long revision)
            implements ReadGuard {

        @Override
        public Access authorize(KeyValueMachine state, int keyspace) {
            return rights.authorize(state, keyspace);
        }

        @Override
        public Optional<KeySpan> keys(int keyspace) {
            return rights.keys(keyspace);
        }

        @Override
        public boolean admits(KeyValueMachine state, int keyspace, FailureCallback caller) {
            if (!rights.admits(state, keyspace, caller)) return false;
            if (!names.mayBeOfDeleted(state, name, revision)) return true;
            caller.refused(KeyspaceErrors.createdLater(names.createdRevision(name), revision));
            return false;
        }
    }

    /** Sends the next pages from this snapshot of the store, starting where the last page ended. */
    private void use(ResponseHeader header, KeyValueView view, int keyspace) {
        var from = new Source(header, view, keyspace);
        if (isSorted() && !reads.ofNode().sorts().acquire(SORTS_MAX)) {
            from.close();
            caller.failed(new Failure.Overloaded("sorted ranges"));
        } else {
            source = Optional.of(from);
            schedule();
        }
    }

    private boolean isSorted() {
        return selection.order().isSorted();
    }

    /**
     * Whether the client wants only the number of keys in the range, with no limit or filter. The
     * store can then count the keys without returning them.
     */
    private boolean countsAll() {
        return content == RangeContent.RANGE_CONTENT_COUNT
                && selection.limit() == Long.MAX_VALUE
                && selection.filter().equals(Selection.Filter.ALL);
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
                if (from.isClosed) {
                    from.reopen();
                    return;
                }
                if (countsAll()) sendCount(from);
                else if (folders.isOff()) sendKeys(from);
                else sendFolders(from);
            }
            if (!isFinished && call.isCancelled()) finish(from);
            else if (!isFinished) pause(from);
        } catch (IllegalStateException unreadable) {
            finish(from);
            caller.failed(Failure.ofStore(unreadable));
        }
    }

    private void sendCount(Source from) {
        var span = KeySpan.ofRange(from.keyspace, next, end);
        long keys = from.view.countAt(span, from.header.getRevision(), selection.isWanted());
        if (call.isCancelled()) return;
        var response = RangeResponse.newBuilder().setHeader(from.header);
        call.onNext(response.setLast(true).setCount(keys).build());
        call.onCompleted();
        finish(from);
    }

    private void sendKeys(Source from) {
        if (cursor.isEmpty()) cursor = Optional.of(open(from));
        if (cursor.get().isTooLargeToSort()) refuse(from);
        else sendPage(from, cursor.get());
    }

    private void sendFolders(Source from) {
        var page = new FolderPage(folders, this::toWire, left, pageBytes());
        List<KeyValue> kvs = page.read(next, start -> rangeAt(from, start));
        if (!kvs.isEmpty()) next = Requests.bytes(kvs.getLast().getKey()).successor();
        sendPage(from, RangeResponse.newBuilder().addAllKvs(kvs), kvs.size(), !page.hasMore());
    }

    private int pageBytes() {
        return bytesMax == 0 ? PAGE_BYTES : bytesMax;
    }

    private RangeCursor rangeAt(Source from, Bytes start) {
        return from.view.rangeAt(from.keyspace, start, end, from.header.getRevision(), selection);
    }

    /**
     * Opens a cursor at the first key not yet sent. For a sorted read, the cursor reads the range
     * from its start again, and skips the keys already sent.
     */
    private RangeCursor open(Source from) {
        RangeCursor opened = rangeAt(from, next);
        if (isSorted()) opened.skip(count);
        return opened;
    }

    /**
     * Frees resources while the client is not reading. Closes both the cursor and the store
     * snapshot if the stall is long, or if the node has too many snapshots open.
     *
     * <p>Otherwise the snapshot stays open, and only an unsorted read closes its cursor. A sorted
     * read keeps its cursor, because a new cursor would have to read the whole range again.
     */
    private void pause(Source from) {
        long nanos = System.nanoTime() - lastPageNanos;
        boolean isLong =
                nanos >= TimeUnit.SECONDS.toNanos(IDLE_SECONDS_MAX) || reads.isUnderPressure();
        if (isLong || !isSorted()) closeCursor();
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

    /**
     * Whether the memory limit for unread responses allows another page. If not, arranges for
     * sending to resume when memory is free.
     */
    private boolean hasCapacity() {
        if (meter.isAdmitted() || reads.responseBudget().hasCapacity()) return true;
        reads.responseBudget().whenAvailable(this::schedule);
        return false;
    }

    private void refuse(Source from) {
        Responses.fail(call, GrpcErrors.tooMuchToSort());
        finish(from);
    }

    private void sendPage(Source from, RangeCursor cursor) {
        RangeCursor.Page page = cursor.next(left, pageBytes());
        if (!isSorted() && !page.versions().isEmpty()) {
            next = page.versions().getLast().key().successor();
        }
        var response = RangeResponse.newBuilder();
        if (content != RangeContent.RANGE_CONTENT_COUNT)
            page.versions().forEach(live -> response.addKvs(toWire(live)));
        sendPage(from, response, page.versions().size(), page.last());
    }

    private void sendPage(Source from, RangeResponse.Builder response, int keys, boolean isAtEnd) {
        lastPageNanos = System.nanoTime();
        left -= keys;
        count += keys;
        boolean last = isAtEnd || left == 0 || bytesMax > 0;
        boolean isCounted = content == RangeContent.RANGE_CONTENT_COUNT;
        if (!isCounted || last) {
            response.setHeader(from.header).setLast(last).setMore(last && !isAtEnd);
            if (isCounted) response.setCount(count);
            if (bytesMax > 0) omitLargeValue(response);
            call.onNext(response.build());
        }
        if (!last) return;
        call.onCompleted();
        finish(from);
    }

    /**
     * If a single value is larger than the requested page size, removes the value from the page and
     * sets the page's {@code value_omitted} flag. Only pages with one entry need checking, because
     * such a large value always gets a page to itself.
     */
    private void omitLargeValue(RangeResponse.Builder page) {
        if (page.getKvsCount() == 1 && page.getKvs(0).getValue().size() > bytesMax)
            page.setValueOmitted(true).getKvsBuilder(0).clearValue();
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

    /**
     * The store snapshot from which pages are read. {@code header} is the response header, which
     * holds the revision of the read. Used by one thread at a time.
     */
    private final class Source {

        final ResponseHeader header;
        final KeyValueView view;
        final int keyspace;
        boolean isClosed;
        boolean isReopening;

        Source(ResponseHeader header, KeyValueView view, int keyspace) {
            this.header = header;
            this.view = view;
            this.keyspace = keyspace;
        }

        void close() {
            if (isClosed) return;
            isClosed = true;
            if (isSorted()) reads.ofNode().sorts().release();
            reads.close(view);
        }

        /**
         * Requests a new snapshot of the store to replace the closed one, so that the read can
         * continue at the same revision. Repeated calls do nothing.
         */
        void reopen() {
            if (isReopening) return;
            isReopening = true;
            reads.reopen(
                    keyspace,
                    header.getRevision(),
                    caller,
                    reopened -> use(header, reopened, keyspace));
        }
    }
}
