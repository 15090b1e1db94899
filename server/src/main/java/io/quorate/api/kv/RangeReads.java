package io.quorate.api.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ViewReads;
import io.quorate.auth.Permit;
import io.quorate.call.FailureCallback;
import io.quorate.call.Requests;
import io.quorate.core.Bytes;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Selection;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.mvcc.RangeCursor;
import io.quorate.replica.api.Failure;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.ResponseHeader;

import java.util.concurrent.atomic.AtomicInteger;

/** Reads ranges page by page, as fast as their callers take the pages. */
public final class RangeReads {

    /**
     * How many sorted ranges may be open. Each keeps some megabytes until its caller has taken
     * them.
     */
    private static final int SORTS_MAX = 4;

    private final ViewReads reads;
    private final AtomicInteger sorts;

    public RangeReads(ViewReads reads) {
        this.reads = reads;
        this.sorts = reads.sorts();
    }

    /** Begins a range read. Throws a gRPC error if the request cannot be served. */
    void begin(RangeRequest request, ServerCallStreamObserver<RangeResponse> call) {
        ReadLevel level = ReadLevel.of(request.getContext(), reads.headers());
        Bytes start = Requests.bytes(request.getStart());
        Bytes end = Requests.bytes(request.getEnd());
        Requests.checkRange(request);
        Selection selection = RangeSelection.of(request, () -> !call.isCancelled());
        var pages = new RangePager(call, start, selection, request.getContent(), reads);
        var range = new Range(pages, end, selection, reads.failureCallback(call));
        reads.begin(
                level,
                request.getContext().getKeyspace(),
                Permit.ofCall().reading(keyspace -> new Keys.Range(keyspace, start, end)),
                range.caller(),
                (header, view, keyspace) -> begin(range, header, view, keyspace));
    }

    /** Begins to read a view, or continues in it. */
    private void begin(Range range, ResponseHeader header, KeyValueView view, int keyspace) {
        if (range.isSorted() && sorts.incrementAndGet() > SORTS_MAX) {
            sorts.decrementAndGet();
            reads.close(view);
            range.caller().failed(new Failure.Overloaded("sorted ranges"));
        } else {
            range.pages().begin(new ViewSource(range, header, view, keyspace));
        }
    }

    /** The unchanging properties of a range that is being read. */
    private record Range(RangePager pages, Bytes end, Selection selection, FailureCallback caller) {

        boolean isSorted() {
            return selection.order().isSorted();
        }
    }

    /** A range in one view. */
    private final class ViewSource implements RangePager.Source {

        private final Range range;
        private final ResponseHeader header;
        private final KeyValueView view;
        private final int keyspace;
        private boolean isClosed;
        private boolean isReopening;

        ViewSource(Range range, ResponseHeader header, KeyValueView view, int keyspace) {
            this.range = range;
            this.header = header;
            this.view = view;
            this.keyspace = keyspace;
        }

        @Override
        public ResponseHeader header() {
            return header;
        }

        @Override
        public RangeCursor open(Bytes start) {
            return view.rangeAt(
                    keyspace, start, range.end(), header.getRevision(), range.selection());
        }

        @Override
        public long count(Bytes start) {
            return view.countAt(
                    KeySpan.ofRange(keyspace, start, range.end()),
                    header.getRevision(),
                    range.selection().isWanted());
        }

        @Override
        public boolean isOpen() {
            return !isClosed;
        }

        @Override
        public void close() {
            if (isClosed) return;
            isClosed = true;
            if (range.isSorted()) sorts.decrementAndGet();
            reads.close(view);
        }

        @Override
        public void reopen() {
            if (isReopening) return;
            isReopening = true;
            reads.reopen(
                    keyspace,
                    header.getRevision(),
                    range.caller(),
                    now -> begin(range, header, now, keyspace));
        }
    }
}
