package io.quorate.api.kv;

import io.quorate.call.FailureCallback;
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
                FailureCallback.of(
                        why -> stream().endWith(pipelines.status(why)),
                        why -> stream().resolved(refused(stream(), requestBytes(), why)));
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
