package io.quorate.api.kv;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import io.quorate.api.group.ClientWrite;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.call.AccessErrors;
import io.quorate.call.CallListener;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.call.memory.CallMemory;
import io.quorate.core.BudgetShare;
import io.quorate.core.access.Access;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaMailbox;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PipelineResult;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnRequest;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;

/** One group's open pipelines, and their access to the replica. Used on the event loop. */
public final class Pipelines {

    /** The limit on one group's streams, because each may hold some megabytes. */
    static final int STREAMS_MAX = 1_024;

    private final Executor loop;
    private final ReplicaMailbox mailbox;
    private final KeyspaceResolver names;
    private final ResponseHeaders headers;
    private final GrpcErrors failures;
    private final KvRequests requests;
    private final HistoricalGets historicalGets;
    private final CallListener calls;
    private final CallMemory memory;
    private final BudgetShare share;
    private final Set<PipelineStream> streams = new LinkedHashSet<>();

    public Pipelines(
            GroupContext context,
            Executor loop,
            HistoricalGets historicalGets,
            CallListener calls,
            CallMemory memory) {
        this.loop = loop;
        this.mailbox = context.mailbox();
        this.headers = context.headers();
        this.failures = context.failures();
        this.names = context.names();
        this.requests = new KvRequests(context.names(), context.headers());
        this.historicalGets = historicalGets;
        this.calls = calls;
        this.memory = memory;
        this.share = memory.streams().newShare();
    }

    StreamObserver<PipelineRequest> open(ServerCallStreamObserver<PipelineResponse> call) {
        var stream = new PipelineStream(this, call);
        if (streams.size() >= Math.min(STREAMS_MAX, share.capacity())) {
            stream.refuse(failures.of(new Failure.Overloaded("streams")));
        } else {
            streams.add(stream);
            share.hold(streams.size());
            stream.begin();
        }
        return stream;
    }

    /** A stream has ended. */
    void ended(PipelineStream stream) {
        streams.remove(stream);
        share.hold(streams.size());
    }

    /**
     * Ends each stream after its responses, so that its client knows that the unanswered operations
     * were not done.
     */
    public void stop() {
        StatusRuntimeException why = status(new Failure.ShuttingDown());
        List.copyOf(streams).forEach(stream -> stream.endWith(why));
    }

    CallListener calls() {
        return calls;
    }

    CallMemory memory() {
        return memory;
    }

    Executor loop() {
        return loop;
    }

    /** An executor whose tasks run after the event loop has read its sockets, as timers do. */
    Executor afterSockets() {
        if (loop instanceof EventLoop timers)
            return task -> {
                var _ = timers.schedule(task, 1, TimeUnit.MICROSECONDS);
            };
        return loop;
    }

    ResponseHeaders headers() {
        return headers;
    }

    KeyspaceResolver names() {
        return names;
    }

    StatusRuntimeException status(Failure failure) {
        return failures.of(failure);
    }

    void post(Command command, PipelineWrite callback) {
        mailbox.post(new ReplicaInput.Write(CommandCodec.encode(command), callback));
    }

    void post(ReadLevel level, PipelineGet callback) {
        mailbox.post(level.read(callback));
    }

    void readHistorical(PipelineGet get, ReadLevel.AtRevision level) {
        var caller =
                FailureCallback.of(
                        why -> loop.execute(() -> get.failed(why)),
                        why -> loop.execute(() -> get.refused(why)));
        historicalGets.begin(
                get.request(),
                level,
                caller,
                response -> loop.execute(() -> get.complete(response)));
    }

    /** Looks up an operation's keyspace with a linearizable read. */
    void confirm(PipelineOperation operation, FailureCallback caller, IntConsumer then) {
        names.confirm(context(operation).getKeyspace(), caller, then);
    }

    private static RequestContext context(PipelineOperation operation) {
        return switch (operation.getOperationCase()) {
            case PUT -> operation.getPut().getContext();
            case DELETE -> operation.getDelete().getContext();
            case TXN -> operation.getTxn().getContext();
            case GET -> operation.getGet().getContext();
            case OPERATION_NOT_SET -> RequestContext.getDefaultInstance();
        };
    }

    /**
     * Makes the step of an operation. Each operation names its own keyspace.
     *
     * @param bytes what the operation is charged in the request budget
     */
    PipelineStep step(PipelineStream stream, int bytes, PipelineOperation operation) {
        Access access = stream.permit().authorize(operation);
        if (access != Access.ALLOWED)
            return PipelineStep.refused(stream, bytes, AccessErrors.of(access));
        return names.ofWrite(context(operation))
                .map(keyspace -> step(stream, bytes, operation, keyspace))
                .orElseGet(() -> new PipelineLookup(stream, bytes, operation));
    }

    /**
     * Makes the step of an operation in a keyspace. An invalid operation has its result at once.
     */
    PipelineStep step(PipelineStream stream, int bytes, PipelineOperation operation, int keyspace) {
        try {
            return switch (operation.getOperationCase()) {
                case PUT ->
                        write(
                                stream,
                                bytes,
                                operation.getPut().getReturnPrevious()
                                        ? PipelineStep.ResultSize.MAY_BE_LARGE
                                        : PipelineStep.ResultSize.SMALL,
                                requests.put(keyspace, operation.getPut()),
                                PipelineResult.Builder::setPut);
                case DELETE ->
                        write(
                                stream,
                                bytes,
                                resultSizeOf(operation.getDelete()),
                                requests.delete(keyspace, operation.getDelete()),
                                PipelineResult.Builder::setDelete);
                case TXN ->
                        write(
                                stream,
                                bytes,
                                resultSizeOf(operation.getTxn()),
                                requests.txn(keyspace, operation.getTxn()),
                                PipelineResult.Builder::setTxn);
                case GET ->
                        new PipelineGet(
                                stream, bytes, requests.get(stream.permit(), operation.getGet()));
                case OPERATION_NOT_SET -> throw PipelineLimits.emptyOperation();
            };
        } catch (StatusRuntimeException invalid) {
            return PipelineStep.refused(stream, bytes, invalid);
        }
    }

    private static <T> PipelineStep write(
            PipelineStream stream,
            int bytes,
            PipelineStep.ResultSize size,
            ClientWrite<T> write,
            BiFunction<PipelineResult.Builder, T, PipelineResult.Builder> result) {
        BiFunction<Outcome, ReplicaPosition, PipelineResult> toResult =
                (outcome, position) ->
                        result.apply(
                                        PipelineResult.newBuilder(),
                                        write.response().apply(outcome, position))
                                .build();
        return new PipelineWrite(stream, bytes, size, write, toResult);
    }

    private static PipelineStep.ResultSize resultSizeOf(DeleteRequest delete) {
        return delete.getReturnPrevious()
                ? PipelineStep.ResultSize.MAY_BE_LARGE
                : PipelineStep.ResultSize.SMALL;
    }

    /** A transaction's result size: small if it has only puts, which take a few bytes each. */
    private static PipelineStep.ResultSize resultSizeOf(TxnRequest request) {
        boolean putsAlone =
                request.getTxn().getSuccessList().stream().allMatch(Pipelines::isPlainPut)
                        && request.getTxn().getFailureList().stream()
                                .allMatch(Pipelines::isPlainPut);
        return putsAlone ? PipelineStep.ResultSize.SMALL : PipelineStep.ResultSize.MAY_BE_LARGE;
    }

    private static boolean isPlainPut(io.quorate.v1.TxnOperation operation) {
        return operation.hasPut() && !operation.getPut().getReturnPrevious();
    }
}
