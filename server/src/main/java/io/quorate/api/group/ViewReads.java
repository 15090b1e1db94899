package io.quorate.api.group;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.KeyspaceResolver.KeyspaceReader;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.OpenReads;
import io.quorate.call.memory.ResponseBudget;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.replica.api.Failure;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs long reads off the event loop. The event loop waits until the replica can serve the
 * requested consistency level, and takes a view (a snapshot of the store). A thread pool then reads
 * from the view.
 *
 * @param pool the thread pool that reads from views; must not be the event loop
 * @param ofNode this consensus group's share of the node's limits on open views and on sorted range
 *     reads
 */
public record ViewReads(
        KeyspaceResolver names,
        ResponseHeaders headers,
        Executor pool,
        ResponseBudget responseBudget,
        OpenReads ofNode) {

    /** The most open views (store snapshots) per node. An open view keeps old rows on disk. */
    private static final int OPEN_MAX = 256;

    /**
     * A callback that receives a view (a snapshot of the store) on the event loop. The callback
     * must {@link #close close} the view.
     */
    public interface ViewReader {
        void read(ResponseHeader header, KeyValueView view, int keyspace);
    }

    /**
     * Waits until this replica can serve a read of the keyspace at the given consistency level.
     * Then takes a view (a snapshot of the store), and passes it to {@code then}.
     */
    public void begin(
            ReadLevel level,
            String keyspace,
            ReadGuard guard,
            FailureCallback caller,
            ViewReader then) {
        names.read(level, keyspace, guard, caller, opening(level, caller, then));
    }

    private KeyspaceReader opening(ReadLevel level, FailureCallback caller, ViewReader then) {
        return (state, position, keyspace) -> {
            if (ofNode.views().acquire(OPEN_MAX)) {
                then.read(level.header(headers, position), state.view(), keyspace);
            } else {
                ofNode.views().release();
                caller.failed(new Failure.Overloaded("views"));
            }
        };
    }

    /**
     * Opens a new view (snapshot of the store), so that a paused read whose view was closed can
     * continue at its original revision. The limit on open views does not apply, because a read
     * that has begun should not fail. No leader is needed, because this node has already applied
     * that revision.
     *
     * @param then receives the view on the event loop, and must {@link #close close} it
     */
    public void reopen(
            int keyspace, long revision, FailureCallback caller, Consumer<KeyValueView> then) {
        KeyspaceReader reader =
                (state, _, _) -> {
                    var _ = ofNode.views().acquire(OPEN_MAX);
                    then.accept(state.view());
                };
        names.readIn(
                new ReadLevel.AtRevision(revision), keyspace, Optional.empty(), caller, reader);
    }

    public int open() {
        return ofNode.views().held();
    }

    /** Whether so many views (store snapshots) are open that idle ones should be closed. */
    public boolean isUnderPressure() {
        return open() > OPEN_MAX / 2;
    }

    /**
     * Runs a linearizable query of a keyspace in the read thread pool. If the read fails, for
     * example because the keyspace was deleted, the call ends with that error.
     */
    public <T> void query(
            int keyspace,
            ReadGuard guard,
            StreamObserver<?> call,
            Function<KeyValueView, T> query,
            BiConsumer<ResponseHeader, T> then) {
        FailureCallback caller = names.failureCallback(call);
        ViewReader reader =
                (header, view, _) ->
                        onPool(view, caller, query, found -> then.accept(header, found));
        KeyspaceReader ifAdmitted =
                (state, position, _) -> {
                    if (!guard.admits(state, keyspace, caller)) return;
                    opening(ReadLevel.LINEARIZABLE, caller, reader)
                            .serve(state, position, keyspace);
                };
        names.readIn(ReadLevel.LINEARIZABLE, keyspace, guard.keys(keyspace), caller, ifAdmitted);
    }

    /**
     * Runs a query on a view (a snapshot of the store), closes the view, and passes the result to
     * {@code then}. All of this happens in the thread pool.
     */
    public <T> void onPool(
            KeyValueView view,
            FailureCallback caller,
            Function<KeyValueView, T> query,
            Consumer<T> then) {
        pool.execute(() -> {
            T result;
            try {
                result = query.apply(view);
            } catch (IllegalStateException unreadable) {
                caller.failed(Failure.ofStore(unreadable));
                return;
            } finally {
                close(view);
            }
            then.accept(result);
        });
    }

    /** Closes a view. Any thread may call this. */
    public void close(KeyValueView view) {
        view.close();
        ofNode.views().release();
    }
}
