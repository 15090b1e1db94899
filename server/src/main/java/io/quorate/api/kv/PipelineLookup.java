package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.call.FailureCallback;
import io.quorate.replica.api.Failure;
import io.quorate.v1.PipelineOperation;

/**
 * A pipelined operation whose keyspace this node does not know yet. Once the name is resolved, the
 * real step replaces it. All later operations wait for it.
 */
final class PipelineLookup extends PipelineStep {

    private final PipelineOperation operation;
    private boolean isStarted;

    PipelineLookup(PipelineStream stream, int requestBytes, PipelineOperation operation) {
        super(stream, requestBytes, Effect.NONE, ResultSize.SMALL);
        this.operation = operation;
    }

    /** Starts the keyspace lookup, once. */
    @Override
    void begin() {
        if (isStarted) return;
        isStarted = true;
        Pipelines pipelines = stream().pipelines();
        var caller =
                new FailureCallback() {
                    @Override
                    public void failed(Failure why) {
                        stream().endWith(pipelines.status(why));
                    }

                    @Override
                    public void refused(StatusRuntimeException why) {
                        stream().resolved(PipelineStep.refused(stream(), requestBytes(), why));
                    }
                };
        pipelines.confirm(
                operation,
                caller,
                keyspace ->
                        stream()
                                .resolved(
                                        pipelines.step(
                                                stream(), requestBytes(), operation, keyspace)));
    }
}
