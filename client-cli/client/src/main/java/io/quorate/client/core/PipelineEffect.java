package io.quorate.client.core;

import java.util.List;

/**
 * What a pipeline asks its driver to do.
 *
 * @param <O> an operation
 */
public sealed interface PipelineEffect<O> {

    /** Open a stream to this endpoint. Exactly one of Ended and Broken must follow at its end. */
    record Open<O>(Endpoint to) implements PipelineEffect<O> {}

    /**
     * Connect to this endpoint. If that works while the stream lasts, report {@link
     * PipelineInput.LeaderConnected}.
     */
    record ProbeLeader<O>(LeaderHint leader, Endpoint at) implements PipelineEffect<O> {}

    /** Send a batch on the stream. */
    record Send<O>(List<O> batch) implements PipelineEffect<O> {}

    /** Send nothing more on the stream. The server ends it after its last response. */
    record Finish<O>() implements PipelineEffect<O> {}

    /** End the stream. The driver still reports its end. */
    record Abandon<O>() implements PipelineEffect<O> {}

    /** Nothing to do before {@link PipelineMachine#dueNanos()} or a leader is found. */
    record Wait<O>() implements PipelineEffect<O> {}

    /** Tell every waiting call of this client that the leader is found. */
    record WakeWaiting<O>() implements PipelineEffect<O> {}

    /** Hand the latest result to the caller. */
    record Succeed<O>(O operation) implements PipelineEffect<O> {}

    /** Hand the failure to the caller. */
    record Fail<O>(O operation, Failure failure) implements PipelineEffect<O> {}
}
