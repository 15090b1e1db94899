package io.quorate.api.kv;

import io.quorate.api.group.ReadLevel;
import io.quorate.call.AccessErrors;
import io.quorate.call.KeyspaceErrors;
import io.quorate.core.access.Access;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.replica.api.ReadCallback;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PipelineResult;

import java.util.Optional;

/**
 * A get in a pipeline. Its response's size is known only once it reads. If there is no memory for
 * the response, it reads later, from a state at least as current.
 */
final class PipelineGet extends PipelineStep implements ReadCallback {

    private final KvRequests.Get request;
    private boolean isServed;

    PipelineGet(PipelineStream stream, int requestBytes, KvRequests.Get request) {
        super(stream, requestBytes, Effect.READS, resultSizeOf(request.level()));
        this.request = request;
    }

    private static ResultSize resultSizeOf(ReadLevel level) {
        return mayBeHeld(level) ? ResultSize.SMALL : ResultSize.MAY_BE_LARGE;
    }

    /**
     * Whether the get can wait for memory. A read at a past revision cannot, because it runs on the
     * pool, which does not know the remaining budget. A read with bounded staleness cannot, because
     * its staleness is measured when the replica serves it.
     */
    private static boolean mayBeHeld(ReadLevel level) {
        return switch (level) {
            case ReadLevel.Current _, ReadLevel.Session _ -> true;
            case ReadLevel.AtRevision _, ReadLevel.Bounded _ -> false;
        };
    }

    boolean mayBeHeld() {
        return mayBeHeld(request.level());
    }

    /** Whether the replica's state has satisfied this get's consistency level. */
    boolean isServed() {
        return isServed;
    }

    KvRequests.Get request() {
        return request;
    }

    @Override
    void begin() {
        switch (request.level()) {
            case ReadLevel.Current _, ReadLevel.Session _, ReadLevel.Bounded _ ->
                    stream().pipelines().post(request.level(), this);
            case ReadLevel.AtRevision at -> stream().pipelines().readHistorical(this, at);
        }
    }

    /** Reads now, after waiting for memory. The consistency level was already satisfied. */
    void resume() {
        stream().pipelines().post(ReadLevel.EVENTUAL, this);
    }

    @Override
    public void serve(KeyValueMachine state, ReplicaPosition position) {
        isServed = true;
        stream().served(this, state, position);
    }

    @Override
    public Optional<KeySpan> keys() {
        return stream().pipelines().names().find(request.keyspace()).flatMap(request.guard()::keys);
    }

    /**
     * Reads the key. A linearizable get starts over if a cross-group transaction locked its key
     * while it waited.
     */
    void read(KeyValueMachine state, ReplicaPosition position) {
        if (state.txns().hasLocks()
                && request.level().equals(ReadLevel.LINEARIZABLE)
                && keys().filter(state.txns()::blocksRead).isPresent()) {
            isServed = false;
            begin();
            return;
        }
        // The name was resolved in an earlier state, so a missing keyspace was deleted since.
        stream()
                .pipelines()
                .names()
                .find(request.keyspace())
                .ifPresentOrElse(
                        keyspace -> read(state, position, keyspace),
                        () -> refused(KeyspaceErrors.notFound(request.keyspace())));
    }

    private void read(KeyValueMachine state, ReplicaPosition position, int keyspace) {
        Access access = request.guard().authorize(state, keyspace);
        if (access != Access.ALLOWED) refused(AccessErrors.of(access));
        else complete(request.read(state, keyspace, position, stream().pipelines().headers()));
    }

    void complete(GetResponse response) {
        done(PipelineResult.newBuilder().setGet(response).build());
    }
}
