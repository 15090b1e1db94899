package io.quorate.api.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.auth.RequestPermissions;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener;
import io.quorate.call.FailureCallback;
import io.quorate.core.access.Access;
import io.quorate.replica.api.Failure;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineResult;

import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * One operation of a pipeline (a streaming RPC that carries batches of operations), from the
 * operation's request to its result. Used on the event loop.
 */
abstract sealed class PipelineStep
        permits PipelineWrite, PipelineGet, PipelineStep.Lookup, PipelineStep.Refused {

    final PipelineStream stream;

    /** The bytes that this operation holds in the node's memory budget for requests. */
    final int requestBytes;

    /** When the stream received this operation's batch. */
    long arrivedNanos;

    /** This operation's sequence number. A stream numbers its operations as it begins them. */
    long index;

    private PipelineResult result = PipelineResult.getDefaultInstance();
    private boolean isDone;

    PipelineStep(PipelineStream stream, int requestBytes) {
        this.stream = stream;
        this.requestBytes = requestBytes;
    }

    /** Authorizes an operation, and creates the step that runs it in the keyspace it names. */
    static PipelineStep of(PipelineStream stream, int bytes, PipelineOperation operation) {
        Access access = stream.permit.authorize(operation);
        if (access != Access.ALLOWED) return new Refused(stream, bytes, AccessErrors.of(access));
        Optional<Integer> keyspace =
                stream.group.names().ofWrite(RequestPermissions.contextOf(operation));
        return keyspace.isPresent()
                ? of(stream, bytes, operation, keyspace.get())
                : new Lookup(stream, bytes, operation);
    }

    private static PipelineStep of(
            PipelineStream stream, int bytes, PipelineOperation operation, int keyspace) {
        KvRequests requests = stream.pipelines.requests;
        try {
            return switch (operation.getOperationCase()) {
                case PUT -> {
                    var put = requests.put(keyspace, operation.getPut());
                    yield new PipelineWrite<>(
                            stream, bytes, operation, put, PipelineResult.Builder::setPut);
                }
                case DELETE -> {
                    var delete = requests.delete(keyspace, operation.getDelete());
                    yield new PipelineWrite<>(
                            stream, bytes, operation, delete, PipelineResult.Builder::setDelete);
                }
                case TXN -> {
                    var txn = requests.txn(keyspace, operation.getTxn());
                    yield new PipelineWrite<>(
                            stream, bytes, operation, txn, PipelineResult.Builder::setTxn);
                }
                case GET ->
                        new PipelineGet(
                                stream, bytes, requests.get(stream.permit, operation.getGet()));
                case OPERATION_NOT_SET -> throw PipelineFailures.emptyOperation();
            };
        } catch (StatusRuntimeException invalid) {
            return new Refused(stream, bytes, invalid);
        }
    }

    /**
     * Passes the operation to the replica. The operation can complete before this method returns.
     */
    abstract void begin();

    /** Whether the result may take megabytes. The size is known only when the step is done. */
    boolean mayHaveLargeResult() {
        return false;
    }

    final boolean isDone() {
        return isDone;
    }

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
            stream.group.writes().calls().refused(CallListener.Refusal.DENIED);
        }
        done(PipelineResult.newBuilder().setFailure(PipelineFailures.of(why)).build());
    }

    /** Called when the replica could not do the operation. */
    public final void failed(Failure failure) {
        StatusRuntimeException status = stream.group.failures().of(failure);
        if (PipelineFailures.endsStream(failure)) stream.endAfter(this, status);
        refused(status);
    }

    /**
     * An invalid or forbidden operation. It is queued like any other, and fails when its turn
     * comes.
     */
    static final class Refused extends PipelineStep {

        /** The approximate heap size of an error, with its details and stack trace. */
        private static final int STATUS_BYTES = 2 << 10;

        private final StatusRuntimeException why;

        private Refused(PipelineStream stream, int bytes, StatusRuntimeException why) {
            super(stream, bytes + STATUS_BYTES);
            this.why = why;
        }

        @Override
        void begin() {
            // An unauthenticated client must sign in again, and open a new stream.
            if (why.getStatus().getCode() == Status.Code.UNAUTHENTICATED)
                stream.endAfter(this, why);
            refused(why);
        }
    }

    /**
     * A placeholder for an operation whose keyspace this node does not know yet. The placeholder
     * looks up the keyspace, and is then replaced by the step that runs the operation. Later
     * operations in the stream wait for the lookup.
     */
    static final class Lookup extends PipelineStep {

        private final PipelineOperation operation;
        private boolean isStarted;

        private Lookup(PipelineStream stream, int requestBytes, PipelineOperation operation) {
            super(stream, requestBytes);
            this.operation = operation;
        }

        /** Looks up the keyspace with a linearizable read. Repeated calls do nothing. */
        @Override
        void begin() {
            if (isStarted) return;
            isStarted = true;
            var caller =
                    FailureCallback.of(
                            why -> stream.endWith(stream.group.failures().of(why)),
                            why -> stream.resolved(new Refused(stream, requestBytes, why)));
            String name = RequestPermissions.contextOf(operation).getKeyspace();
            IntConsumer found =
                    id -> stream.resolved(PipelineStep.of(stream, requestBytes, operation, id));
            stream.group.names().confirm(name, caller, found);
        }
    }
}
