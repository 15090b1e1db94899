package io.quorate.api.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.call.CallListener;
import io.quorate.replica.api.Failure;
import io.quorate.v1.PipelineResult;

/** One operation of a pipeline, from its request to its result. Used on the event loop. */
abstract sealed class PipelineStep
        permits PipelineWrite, PipelineGet, PipelineLookup, PipelineStep.Refused {

    /** A step's effect on the state, which determines the steps with which it may overlap. */
    enum Effect {
        READS,
        WRITES,
        NONE
    }

    /** How large a step's result can be. */
    enum ResultSize {
        SMALL,
        /** Up to some megabytes. The size is known only when the step is done. */
        MAY_BE_LARGE
    }

    private final PipelineStream stream;
    private final int requestBytes;
    private final Effect effect;
    private final ResultSize resultSize;
    private final long arrivedNanos = System.nanoTime();
    private PipelineResult result = PipelineResult.getDefaultInstance();
    private boolean isDone;
    private long position;

    PipelineStep(PipelineStream stream, int requestBytes, Effect effect, ResultSize resultSize) {
        this.stream = stream;
        this.requestBytes = requestBytes;
        this.effect = effect;
        this.resultSize = resultSize;
    }

    /** Passes the operation to the replica. It may be done before this returns. */
    abstract void begin();

    final PipelineStream stream() {
        return stream;
    }

    final int requestBytes() {
        return requestBytes;
    }

    /** This step's index among the steps that its stream has begun. */
    final long position() {
        return position;
    }

    final void setPosition(long newPosition) {
        position = newPosition;
    }

    /** When the operation arrived, by {@link System#nanoTime}. */
    final long arrivedNanos() {
        return arrivedNanos;
    }

    final Effect effect() {
        return effect;
    }

    final boolean mayHaveLargeResult() {
        return resultSize == ResultSize.MAY_BE_LARGE;
    }

    final boolean isDone() {
        return isDone;
    }

    /** The result, once the step is done. */
    final PipelineResult result() {
        return result;
    }

    final void done(PipelineResult itsResult) {
        result = itsResult;
        isDone = true;
        stream.done(this);
    }

    /** Fails this operation without ending the stream. */
    final void refused(StatusRuntimeException why) {
        if (why.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
            stream.pipelines().calls().refused(CallListener.Refusal.DENIED);
        }
        done(PipelineResult.newBuilder().setFailure(PipelineFailures.of(why)).build());
    }

    /** The replica could not do the operation. */
    public final void failed(Failure failure) {
        StatusRuntimeException status = stream.pipelines().status(failure);
        if (PipelineFailures.endsStream(failure)) stream.endAfter(this, status);
        refused(status);
    }

    static PipelineStep refused(PipelineStream stream, int bytes, StatusRuntimeException why) {
        return new Refused(stream, bytes, why);
    }

    /** An invalid operation. It fails when its position in the stream is reached. */
    static final class Refused extends PipelineStep {

        /** The approximate heap size of an error, with its details and stack trace. */
        private static final int STATUS_BYTES = 2 << 10;

        private final StatusRuntimeException why;

        private Refused(PipelineStream stream, int bytes, StatusRuntimeException why) {
            super(stream, bytes + STATUS_BYTES, Effect.NONE, ResultSize.SMALL);
            this.why = why;
        }

        @Override
        void begin() {
            // End the stream: the client must sign in again, and open a new one.
            if (why.getStatus().getCode() == Status.Code.UNAUTHENTICATED)
                stream().endAfter(this, why);
            refused(why);
        }
    }
}
