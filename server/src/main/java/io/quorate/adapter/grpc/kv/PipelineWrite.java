package io.quorate.adapter.grpc.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.adapter.grpc.access.Write;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Outcome;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
import io.quorate.replica.WriteAnswer;
import io.quorate.v1.PipelineResult;

import java.util.Optional;
import java.util.function.BiFunction;

/** A put, a delete or a transaction of a stream. */
final class PipelineWrite extends PipelineStep implements WriteAnswer {

    private final Write<?> write;
    private final BiFunction<Outcome, Standing, PipelineResult> response;

    PipelineWrite(
            PipelineStream stream,
            int requestBytes,
            Answer answer,
            Write<?> write,
            BiFunction<Outcome, Standing, PipelineResult> response) {
        super(stream, requestBytes, Effect.WRITES, answer);
        this.write = write;
        this.response = response;
    }

    @Override
    void begin() {
        stream().pipelines().post(write.command(), this);
    }

    @Override
    public boolean mayBeDone() {
        return stream().mayBeDone(this);
    }

    /** Until it is clear whether this write reaches the log, no later one may. */
    @Override
    public void leadershipEnded() {
        var elsewhere = new Failure.NotLeader(Optional.empty());
        stream().endBehind(this, stream().pipelines().status(elsewhere));
    }

    @Override
    public void done(Outcome applied, Standing standing) {
        Outcome outcome = write.judged(applied);
        if (outcome instanceof Outcome.Refused refused) {
            refused(refused.objection(), standing);
        } else {
            done(response.apply(outcome, standing));
        }
    }

    /**
     * The log contained the write in its turn, and later operations may already be done. So the
     * client must not send it again, and gets a reason that says so. Only the writes of an ordered
     * client also wait for their turn in the log.
     */
    private void refused(Objection objection, Standing standing) {
        StatusRuntimeException why =
                write.refusal(objection, standing, stream().pipelines().calls());
        if (objection instanceof Objection.SequenceSkipped) {
            stream().endBehind(this, why);
            refused(why);
        } else {
            refused(PipelineFailures.forGood(why));
        }
    }
}
