package io.quorate.api.group;

import io.grpc.stub.StreamObserver;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.OpenReads;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs long reads off the event loop. The loop waits for the consistency level, as for any read,
 * and takes a view (a snapshot of the store), which a thread pool then reads.
 */
public final class ViewReads {

    /**
     * How many views a node may have open. Each keeps the store from reclaiming the rows that are
     * visible in it.
     */
    private static final int OPEN_MAX = 256;

    private final KeyspaceResolver names;
    private final ResponseHeaders headers;
    private final GrpcErrors failures;
    private final Executor pool;
    private final ResponseBudget responseBudget;
    private final AtomicInteger open;
    private final AtomicInteger sorts;

    /** Creates the reader. The pool runs the reads of views, and must not be the event loop. */
    public ViewReads(
            KeyspaceResolver names,
            ResponseHeaders headers,
            GrpcErrors failures,
            Executor pool,
            ResponseBudget responseBudget,
            OpenReads ofNode) {
        this.names = names;
        this.headers = headers;
        this.failures = failures;
        this.pool = pool;
        this.responseBudget = responseBudget;
        this.open = ofNode.views();
        this.sorts = ofNode.sorts();
    }

    public ResponseHeaders headers() {
        return headers;
    }

    public Executor pool() {
        return pool;
    }

    public ResponseBudget responseBudget() {
        return responseBudget;
    }

    /** The number of sorted range reads in progress on this node. */
    public AtomicInteger sorts() {
        return sorts;
    }

    /** Reads a view. */
    public interface ViewReader {
        /** Gets the response header, the view, and the number of the keyspace to read. */
        void read(ResponseHeader header, KeyValueView view, int keyspace);
    }

    /**
     * Takes a view as soon as the state satisfies the consistency level.
     *
     * @param keyspace the name of the keyspace to read
     * @param failureCallback is told why the read failed, for example because there is no such
     *     keyspace
     * @param then called on the event loop; it must {@link #close close} the view
     */
    public void begin(
            ReadLevel level,
            String keyspace,
            ReadGuard guard,
            FailureCallback failureCallback,
            ViewReader then) {
        names.read(
                level,
                keyspace,
                guard,
                failureCallback,
                (state, position, id) ->
                        open(state, failureCallback)
                                .ifPresent(
                                        view ->
                                                then.read(
                                                        level.header(headers, position),
                                                        view,
                                                        id)));
    }

    /**
     * Takes a new view in place of a closed one, to continue at the same revision. This ignores the
     * limit on open views, because a read that has begun should not fail. It needs no leader,
     * because this node has applied the revision.
     *
     * @param then called on the loop; it has to {@link #close close} the view
     */
    public void reopen(
            int keyspace,
            long revision,
            FailureCallback failureCallback,
            Consumer<KeyValueView> then) {
        names.readIn(
                new ReadLevel.AtRevision(revision),
                keyspace,
                Optional.empty(),
                failureCallback,
                (state, _, _) -> {
                    open.incrementAndGet();
                    then.accept(state.view());
                });
    }

    /** How many views are open. */
    public int open() {
        return open.get();
    }

    /** Whether views that are not needed at the moment should be closed. */
    public boolean isUnderPressure() {
        return open.get() > OPEN_MAX / 2;
    }

    private Optional<KeyValueView> open(KeyValueMachine state, FailureCallback failureCallback) {
        if (open.incrementAndGet() <= OPEN_MAX) return Optional.of(state.view());
        open.decrementAndGet();
        failureCallback.failed(new Failure.Overloaded("views"));
        return Optional.empty();
    }

    /**
     * Reads the current state of a known keyspace on the pool, and closes the view before it
     * reports the result. If the read fails, for example because the keyspace was deleted, the call
     * ends with the reason.
     */
    public <T> void query(
            int keyspace,
            ReadGuard guard,
            StreamObserver<?> call,
            Function<KeyValueView, T> query,
            BiConsumer<ResponseHeader, T> then) {
        FailureCallback failureCallback = failureCallback(call);
        names.readIn(
                ReadLevel.LINEARIZABLE,
                keyspace,
                guard.keys(keyspace),
                failureCallback,
                (state, position, _) -> {
                    if (!guard.admits(state, keyspace, failureCallback)) return;
                    ResponseHeader header = ReadLevel.LINEARIZABLE.header(headers, position);
                    open(state, failureCallback)
                            .ifPresent(
                                    view ->
                                            pool.execute(
                                                    () -> query(call, header, view, query, then)));
                });
    }

    private <T> void query(
            StreamObserver<?> call,
            ResponseHeader header,
            KeyValueView view,
            Function<KeyValueView, T> query,
            BiConsumer<ResponseHeader, T> then) {
        T result;
        try {
            result = query.apply(view);
        } catch (IllegalStateException storeIsClosed) {
            failAsStopping(call);
            return;
        } finally {
            close(view);
        }
        then.accept(header, result);
    }

    /** The failure callback for a call that reads. */
    public FailureCallback failureCallback(StreamObserver<?> call) {
        return FailureCallback.of(call, failures);
    }

    /** Closes a view. Any thread may call this. */
    public void close(KeyValueView view) {
        view.close();
        open.decrementAndGet();
    }

    /** Ends a call because the store was closed during its read. */
    public void failAsStopping(StreamObserver<?> call) {
        failureCallback(call).failed(new Failure.ShuttingDown());
    }
}
