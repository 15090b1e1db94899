package io.quorate.adapter.grpc.access;

import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.call.Asker;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.memory.AnswerRoom;
import io.quorate.adapter.grpc.memory.OpenReads;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.KeyValueView;
import io.quorate.replica.Failure;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs long reads off the event loop. The loop confirms each like any other read and takes a view, and a pool
 * reads the view.
 */
public final class ViewReads {

    /**
     * How many views a node may have open. Each keeps the store from reclaiming the rows that are visible in it.
     */
    private static final int OPEN_MAX = 256;

    private final KeyspaceNames names;
    private final Headers headers;
    private final Failures failures;
    private final Executor pool;
    private final AnswerRoom answers;
    private final AtomicInteger open;
    private final AtomicInteger sorts;

    /** Takes the pool that reads views. It must not be the loop. */
    public ViewReads(
            KeyspaceNames names,
            Headers headers,
            Failures failures,
            Executor pool,
            AnswerRoom answers,
            OpenReads ofNode) {
        this.names = names;
        this.headers = headers;
        this.failures = failures;
        this.pool = pool;
        this.answers = answers;
        this.open = ofNode.views();
        this.sorts = ofNode.sorts();
    }

    public Headers headers() {
        return headers;
    }

    public Executor pool() {
        return pool;
    }

    public AnswerRoom answers() {
        return answers;
    }

    /** Counts the sorted ranges of the node. */
    public AtomicInteger sorts() {
        return sorts;
    }

    /** Reads a view. */
    public interface OnView {
        /** Gets the response header, the view, and the number of the keyspace to read. */
        void read(ResponseHeader header, KeyValueView view, int keyspace);
    }

    /**
     * Takes a view as soon as the level's condition holds.
     *
     * @param keyspace the name of the keyspace to read
     * @param asker is notified of why the read failed, for example because there is no such keyspace
     * @param then called on the loop; it has to {@link #close close} the view
     */
    public void begin(ReadLevel level, String keyspace, Asker asker, OnView then) {
        names.read(
                level::read,
                keyspace,
                asker,
                (state, standing, id) ->
                        open(state, asker)
                                .ifPresent(
                                        view ->
                                                then.read(
                                                        level.header(headers, standing),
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
    public void again(int keyspace, long revision, Asker asker, Consumer<KeyValueView> then) {
        names.readIn(
                new ReadLevel.AtRevision(revision),
                keyspace,
                asker,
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
    public boolean isCrowded() {
        return open.get() > OPEN_MAX / 2;
    }

    private Optional<KeyValueView> open(KeyValueMachine state, Asker asker) {
        if (open.incrementAndGet() <= OPEN_MAX) return Optional.of(state.view());
        open.decrementAndGet();
        asker.failed(new Failure.Overloaded("views"));
        return Optional.empty();
    }

    /**
     * Reads the current state of a known keyspace on the pool, and closes the view before it
     * reports the result. If the read fails, for example because the keyspace was deleted, the call
     * ends with the reason.
     */
    public <T> void look(
            int keyspace,
            StreamObserver<?> call,
            Function<KeyValueView, T> look,
            BiConsumer<ResponseHeader, T> then) {
        Asker asker = asker(call);
        names.readIn(
                ReadLevel.LINEARIZABLE,
                keyspace,
                asker,
                (state, standing, _) -> {
                    ResponseHeader header = ReadLevel.LINEARIZABLE.header(headers, standing);
                    open(state, asker)
                            .ifPresent(
                                    view ->
                                            pool.execute(
                                                    () -> look(call, header, view, look, then)));
                });
    }

    private <T> void look(
            StreamObserver<?> call,
            ResponseHeader header,
            KeyValueView view,
            Function<KeyValueView, T> look,
            BiConsumer<ResponseHeader, T> then) {
        T seen;
        try {
            seen = look.apply(view);
        } catch (IllegalStateException storeIsClosed) {
            stopping(call);
            return;
        } finally {
            close(view);
        }
        then.accept(header, seen);
    }

    /** The failure callback for a call that reads. */
    public Asker asker(StreamObserver<?> call) {
        return Asker.of(call, failures);
    }

    /** Closes a view. Any thread may call this. */
    public void close(KeyValueView view) {
        view.close();
        open.decrementAndGet();
    }

    /** Ends a call because the store was closed during its read. */
    public void stopping(StreamObserver<?> call) {
        asker(call).failed(new Failure.ShuttingDown());
    }
}
