package io.quorate.adapter.grpc.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.call.Asker;
import io.quorate.replica.Failure;
import io.quorate.v1.PipelineOperation;

/**
 * An operation in a keyspace that this node does not know, or not yet. It waits until the name is
 * resolved, and then begins as another step. All later operations wait for it.
 */
final class PipelineNaming extends PipelineStep {

    private final PipelineOperation operation;
    private boolean isAsked;

    PipelineNaming(PipelineStream stream, int requestBytes, PipelineOperation operation) {
        super(stream, requestBytes, Effect.NONE, Answer.SMALL);
        this.operation = operation;
    }

    /** Starts the keyspace lookup, once. */
    @Override
    void begin() {
        if (isAsked) return;
        isAsked = true;
        Pipelines pipelines = stream().pipelines();
        var asker =
                new Asker() {
                    @Override
                    public void failed(Failure why) {
                        stream().endWith(pipelines.status(why));
                    }

                    @Override
                    public void refused(StatusRuntimeException why) {
                        stream().named(PipelineStep.refused(stream(), requestBytes(), why));
                    }
                };
        pipelines.confirm(
                operation,
                asker,
                keyspace -> stream().named(pipelines.step(stream(), operation, keyspace)));
    }
}
