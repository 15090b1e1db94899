package io.quorate.api.kv;

import io.quorate.api.group.ReadLevel;
import io.quorate.call.AccessErrors;
import io.quorate.call.FailureCallback;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.access.Access;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A get that arrived in a pipeline (a streaming RPC that carries batches of operations). The size
 * of the response is unknown until the key is read. So while no memory is free for responses,
 * reading the key is postponed. The postponed read still meets the get's consistency level, because
 * the replica's state only gets newer.
 */
final class PipelineGet extends PipelineStep implements ReadCallback {

    private final KvRequests.Get request;
    private boolean isServed;

    PipelineGet(PipelineStream stream, int requestBytes, KvRequests.Get request) {
        super(stream, requestBytes);
        this.request = request;
    }

    /**
     * Whether this get can be postponed until there is memory for its response. Two kinds of get
     * cannot be postponed:
     *
     * <ul>
     *   <li>A get at a past revision, because it runs in a thread pool that does not know how much
     *       memory is left.
     *   <li>A bounded-staleness get, because staleness is checked only once. After a delay, the
     *       data could be staler than the bound allows.
     * </ul>
     */
    boolean mayBeHeld() {
        return request.level() instanceof ReadLevel.Current
                || request.level() instanceof ReadLevel.Session;
    }

    @Override
    boolean mayHaveLargeResult() {
        return !mayBeHeld();
    }

    /** Whether the replica has become fresh enough for this get's consistency level. */
    boolean isServed() {
        return isServed;
    }

    @Override
    void begin() {
        if (request.level() instanceof ReadLevel.AtRevision) readPast();
        else stream.group.mailbox().post(request.level().read(this));
    }

    private void readPast() {
        Executor loop = stream.pipelines.loop;
        var caller =
                FailureCallback.of(
                        why -> loop.execute(() -> failed(why)),
                        why -> loop.execute(() -> refused(why)));
        request.readPast(stream.group.reads(), caller, got -> loop.execute(() -> complete(got)));
    }

    /**
     * Resumes a get that had to wait for memory for its response. The replica was already fresh
     * enough for the get's consistency level before that wait, so a local read is enough.
     */
    void resume() {
        stream.group.mailbox().post(ReadLevel.EVENTUAL.read(this));
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        isServed = true;
        stream.served(this, state, position);
    }

    @Override
    public Optional<KeySpan> keys() {
        return stream.group.names().find(request.keyspace()).flatMap(request.guard()::keys);
    }

    /**
     * Reads the key. If a cross-group transaction locked the key while a linearizable get was
     * waiting, the get starts over instead.
     */
    void read(KeyValueMachine state, ReplicaPosition position) {
        if (state.txns().hasLocks()
                && request.level().equals(ReadLevel.LINEARIZABLE)
                && keys().filter(state.txns()::blocksRead).isPresent()) {
            isServed = false;
            begin();
            return;
        }
        // The keyspace existed when this read was accepted. If it is missing now, it was deleted.
        Optional<Integer> keyspace = stream.group.names().find(request.keyspace());
        if (keyspace.isPresent()) read(state, position, keyspace.get());
        else refused(KeyspaceErrors.notFound(request.keyspace()));
    }

    private void read(KeyValueMachine state, ReplicaPosition position, int keyspace) {
        Access access = request.guard().authorize(state, keyspace);
        ResponseHeader header = request.level().header(stream.group.headers(), position);
        if (access != Access.ALLOWED) refused(AccessErrors.of(access));
        else complete(request.read(state, keyspace, header));
    }

    private void complete(GetResponse response) {
        done(PipelineResult.newBuilder().setGet(response).build());
    }
}
