package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.api.group.ClientWrite;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.v1.PipelineResult;

import java.util.Optional;
import java.util.function.BiFunction;

/** A put, a delete or a transaction of a stream. */
final class PipelineWrite extends PipelineStep implements WriteCallback {

    private final ClientWrite<?> write;
    private final BiFunction<Outcome, ReplicaPosition, PipelineResult> response;

    PipelineWrite(
            PipelineStream stream,
            int requestBytes,
            ResultSize resultSize,
            ClientWrite<?> write,
            BiFunction<Outcome, ReplicaPosition, PipelineResult> response) {
        super(stream, requestBytes, Effect.WRITES, resultSize);
        this.write = write;
        this.response = response;
    }

    @Override
    void begin() {
        stream().pipelines().post(stream().permit().bind(write.command()), this);
    }

    @Override
    public boolean mayPropose() {
        return stream().mayBeDone(this);
    }

    /** Returns the stream as the ordering key, so that all its writes take effect in order. */
    @Override
    public Object order() {
        return stream();
    }

    /** Ends the stream: no later write may reach the log while this one's fate is unknown. */
    @Override
    public void leadershipEnded() {
        var elsewhere = new Failure.NotLeader(Optional.empty());
        stream().endAfter(this, stream().pipelines().status(elsewhere));
    }

    @Override
    public void done(Outcome applied, ReplicaPosition position) {
        Outcome outcome = write.validate(applied);
        if (outcome instanceof Outcome.Refused refused) {
            refused(refused.rejection(), position);
        } else {
            done(response.apply(outcome, position));
        }
    }

    /**
     * Reports a write that the state machine rejected. Later operations may already be done, so the
     * error tells the client not to retry. The exception is a gap in the sequence numbers of a
     * client whose exactly-once writes must apply in order: that ends the stream.
     */
    private void refused(Rejection objection, ReplicaPosition position) {
        StatusRuntimeException why =
                write.refusal(objection, position, stream().pipelines().calls());
        if (objection instanceof Rejection.SequenceSkipped) {
            stream().endAfter(this, why);
            refused(why);
        } else {
            refused(PipelineFailures.nonRetryable(why));
        }
    }
}
