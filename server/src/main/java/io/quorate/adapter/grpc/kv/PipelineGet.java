package io.quorate.adapter.grpc.kv;

import io.quorate.adapter.grpc.access.ReadLevel;
import io.quorate.adapter.grpc.call.KeyspaceFailures;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.replica.ReadAnswer;
import io.quorate.replica.Standing;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PipelineResult;

/**
 * A get on a stream. Its size is known only when it reads. If there is no memory for its response, it
 * reads later, when the state is at least as current.
 */
final class PipelineGet extends PipelineStep implements ReadAnswer {

    private final KvRequests.Get asked;
    private boolean isServed;

    PipelineGet(PipelineStream stream, int requestBytes, KvRequests.Get asked) {
        super(stream, requestBytes, Effect.READS, answerOf(asked.level()));
        this.asked = asked;
    }

    private static Answer answerOf(ReadLevel level) {
        return mayBeHeld(level) ? Answer.SMALL : Answer.MAY_BE_LARGE;
    }

    /**
     * Whether the get can wait for memory. A read at a past revision cannot, because it runs on the pool,
     * which does not know the remaining budget. A read with bounded staleness cannot, because its
     * staleness is measured when the replica serves it.
     */
    private static boolean mayBeHeld(ReadLevel level) {
        return switch (level) {
            case ReadLevel.Now _, ReadLevel.Session _ -> true;
            case ReadLevel.AtRevision _, ReadLevel.Bounded _ -> false;
        };
    }

    boolean mayBeHeld() {
        return mayBeHeld(asked.level());
    }

    /** Whether the condition of its consistency level is met. */
    boolean isServed() {
        return isServed;
    }

    KvRequests.Get asked() {
        return asked;
    }

    @Override
    void begin() {
        switch (asked.level()) {
            case ReadLevel.Now _, ReadLevel.Session _, ReadLevel.Bounded _ ->
                    stream().pipelines().post(asked.level(), this);
            case ReadLevel.AtRevision at -> stream().pipelines().readPast(this, at);
        }
    }

    /** Reads now. The condition of its consistency level was met before. */
    void resume() {
        stream().pipelines().post(ReadLevel.EVENTUAL, this);
    }

    @Override
    public void serve(KeyValueMachine state, Standing standing) {
        isServed = true;
        stream().served(this, state, standing);
    }

    void read(KeyValueMachine state, Standing standing) {
        // The state includes everything that it had when the name was found. So a keyspace that is
        // missing now was deleted.
        stream()
                .pipelines()
                .names()
                .find(asked.keyspace())
                .ifPresentOrElse(
                        keyspace ->
                                answered(
                                        asked.read(
                                                state,
                                                keyspace,
                                                standing,
                                                stream().pipelines().headers())),
                        () -> refused(KeyspaceFailures.noSuch(asked.keyspace())));
    }

    void answered(GetResponse response) {
        done(PipelineResult.newBuilder().setGet(response).build());
    }
}
