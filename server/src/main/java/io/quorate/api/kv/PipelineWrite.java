package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.quorate.api.group.ClientWrite;
import io.quorate.call.WriteTimeouts;
import io.quorate.core.Bytes;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.api.WriteCallback;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;

import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * A put, delete or transaction in a pipeline (the streaming RPC of batches). {@code T} is the type
 * of the write's response.
 */
final class PipelineWrite<T> extends PipelineStep implements WriteCallback {

    private final ClientWrite<T> write;
    private final BiFunction<PipelineResult.Builder, T, PipelineResult.Builder> setResponse;
    private final boolean returnsValues;
    private final long timeoutNanos;

    PipelineWrite(
            PipelineStream stream,
            int requestBytes,
            PipelineOperation operation,
            ClientWrite<T> write,
            BiFunction<PipelineResult.Builder, T, PipelineResult.Builder> setResponse) {
        super(stream, requestBytes);
        this.write = write;
        this.timeoutNanos = WriteTimeouts.nanos(operation);
        this.setResponse = setResponse;
        this.returnsValues =
                operation.getPut().getReturnPrevious()
                        || operation.getDelete().getReturnPrevious()
                        || (operation.hasTxn() && !hasOnlyPlainPuts(operation.getTxn().getTxn()));
    }

    private static boolean hasOnlyPlainPuts(Txn txn) {
        Predicate<TxnOperation> isPlainPut =
                operation -> operation.hasPut() && !operation.getPut().getReturnPrevious();
        return txn.getSuccessList().stream().allMatch(isPlainPut)
                && txn.getFailureList().stream().allMatch(isPlainPut);
    }

    @Override
    boolean mayHaveLargeResult() {
        return returnsValues;
    }

    @Override
    void begin() {
        if (hasExpired()) {
            // The write has timed out before it was submitted, and the client could retry it. End
            // the stream, so that the writes queued behind this one cannot take effect before the
            // retry.
            StatusRuntimeException why = WriteTimeouts.expired();
            stream.endAfter(this, why);
            refused(why);
            return;
        }
        Bytes command = CommandCodec.encode(stream.permit.bind(write.command()));
        stream.group.mailbox().post(new ReplicaInput.Write(command, this));
    }

    @Override
    public boolean mayPropose() {
        return stream.mayBeDone(this) && !hasExpired();
    }

    private boolean hasExpired() {
        return System.nanoTime() - arrivedNanos >= timeoutNanos;
    }

    /** Returns the stream as the ordering key, so that all its writes take effect in order. */
    @Override
    public Object order() {
        return stream;
    }

    /**
     * Ends the stream, because the loss of leadership leaves this write's outcome unknown. The
     * stream's later writes must not be appended to the log while that outcome is unknown.
     */
    @Override
    public void leadershipEnded() {
        stream.endAfter(this, stream.group.failures().of(new Failure.NotLeader(Optional.empty())));
    }

    @Override
    public void done(Outcome applied, ReplicaPosition position) {
        Outcome outcome = write.validate(applied);
        if (outcome instanceof Outcome.Refused refused) {
            refused(refused.rejection(), position);
        } else {
            T response = write.response().apply(outcome, position);
            done(setResponse.apply(PipelineResult.newBuilder(), response).build());
        }
    }

    /**
     * Sends the client an error for a write that the state machine rejected. Normally the stream
     * stays open. The error is then marked as not retryable, because a retry would be applied out
     * of order, after the stream's later operations.
     *
     * <p>The stream ends only if the write was rejected for a gap in the sequence numbers. That
     * happens when the client has asked for its exactly-once writes to be applied in order, and an
     * earlier write is missing.
     */
    private void refused(Rejection rejection, ReplicaPosition position) {
        StatusRuntimeException why = stream.group.writes().refusal(rejection, position);
        if (rejection instanceof Rejection.SequenceSkipped) {
            stream.endAfter(this, why);
            refused(why);
        } else {
            refused(PipelineFailures.nonRetryable(why));
        }
    }
}
