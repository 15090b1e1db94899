package io.quorate.client.core;

import java.util.List;

/** What a pipeline asks its driver to do. {@code O} is the type of an operation. */
public sealed interface PipelineEffect<O> {

    /** Open a stream to this endpoint. Report its end with exactly one input: Ended or Broken. */
    record Open<O>(Endpoint to) implements PipelineEffect<O> {}

    /**
     * Connect to the leader at this endpoint. If that succeeds while the current stream is still
     * open, report {@link PipelineInput.LeaderConnected}.
     */
    record ProbeLeader<O>(LeaderHint leader, Endpoint at) implements PipelineEffect<O> {}

    /** Send a batch on the stream. */
    record Send<O>(List<O> batch) implements PipelineEffect<O> {}

    /** Send nothing more on the stream. The server ends it after its last response. */
    record Finish<O>() implements PipelineEffect<O> {}

    /** Tells the driver to abort the stream. The driver must still report the stream's end. */
    record Abandon<O>() implements PipelineEffect<O> {}

    /** Do nothing until a leader is found or the time {@link PipelineMachine#dueNanos()} comes. */
    record Wait<O>() implements PipelineEffect<O> {}

    /** Tell every waiting call of this client that the leader is found. */
    record WakeWaiting<O>() implements PipelineEffect<O> {}

    /** Complete the operation with the result that has just arrived from the server. */
    record Succeed<O>(O operation) implements PipelineEffect<O> {}

    /** Hand the failure to the caller. */
    record Fail<O>(O operation, Failure failure) implements PipelineEffect<O> {}
}
