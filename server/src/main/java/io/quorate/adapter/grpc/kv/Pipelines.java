package io.quorate.adapter.grpc.kv;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.adapter.grpc.access.KeyspaceNames;
import io.quorate.adapter.grpc.access.ReadLevel;
import io.quorate.adapter.grpc.access.Write;
import io.quorate.adapter.grpc.call.Asker;
import io.quorate.adapter.grpc.call.CallListener;
import io.quorate.adapter.grpc.call.Failures;
import io.quorate.adapter.grpc.call.Headers;
import io.quorate.adapter.grpc.memory.CallMemory;
import io.quorate.adapter.grpc.memory.Metered;
import io.quorate.core.Share;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.Outcome;
import io.quorate.replica.Arrival;
import io.quorate.replica.Arrivals;
import io.quorate.replica.Failure;
import io.quorate.replica.Standing;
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
import java.util.function.BiFunction;
import java.util.function.IntConsumer;

/** The open streams of batches, and how their operations reach the replica. On the loop. */
public final class Pipelines {

    /** The limit on one group's streams, because each may hold some megabytes. */
    static final int STREAMS_MAX = 1_024;

    private final Executor loop;
    private final Arrivals arrivals;
    private final KeyspaceNames names;
    private final Headers headers;
    private final Failures failures;
    private final KvRequests requests;
    private final PastGets past;
    private final CallListener calls;
    private final CallMemory memory;
    private final Share share;
    private final Set<PipelineStream> streams = new LinkedHashSet<>();

    public Pipelines(
            Executor loop,
            Arrivals arrivals,
            KeyspaceNames names,
            Headers headers,
            Failures failures,
            PastGets past,
            CallListener calls,
            CallMemory memory) {
        this.loop = loop;
        this.arrivals = arrivals;
        this.headers = headers;
        this.failures = failures;
        this.names = names;
        this.requests = new KvRequests(names, headers);
        this.past = past;
        this.calls = calls;
        this.memory = memory;
        this.share = memory.streams().another();
    }

    StreamObserver<PipelineRequest> open(ServerCallStreamObserver<PipelineResponse> call) {
        var stream = new PipelineStream(this, call);
        if (streams.size() >= Math.min(STREAMS_MAX, share.room())) {
            stream.refuse(failures.of(new Failure.Overloaded("streams")));
        } else {
            streams.add(stream);
            share.hold(streams.size());
            stream.begin(Metered.ofCall());
        }
        return stream;
    }

    /** A stream has ended. */
    void ended(PipelineStream stream) {
        streams.remove(stream);
        share.hold(streams.size());
    }

    /** Ends each stream after its responses, so that its client knows that the rest is not done. */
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

    Headers headers() {
        return headers;
    }

    KeyspaceNames names() {
        return names;
    }

    StatusRuntimeException status(Failure failure) {
        return failures.of(failure);
    }

    void post(Command command, PipelineWrite answer) {
        arrivals.post(new Arrival.Write(CommandCodec.encode(command), answer));
    }

    void post(ReadLevel level, PipelineGet answer) {
        arrivals.post(level.read(answer));
    }

    void readPast(PipelineGet get, ReadLevel.AtRevision level) {
        var asker =
                new Asker() {
                    @Override
                    public void failed(Failure why) {
                        loop.execute(() -> get.failed(why));
                    }

                    @Override
                    public void refused(StatusRuntimeException why) {
                        loop.execute(() -> get.refused(why));
                    }
                };
        past.begin(
                get.asked(), level, asker, response -> loop.execute(() -> get.answered(response)));
    }

    /** Finds the keyspace of an operation in a state that is as current as the cluster's. */
    void confirm(PipelineOperation operation, Asker asker, IntConsumer then) {
        names.confirm(context(operation).getKeyspace(), asker, then);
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

    /** Makes the step of an operation. Each operation names its own keyspace. */
    PipelineStep step(PipelineStream stream, PipelineOperation operation) {
        return names.ofWrite(context(operation))
                .map(keyspace -> step(stream, operation, keyspace))
                .orElseGet(
                        () -> new PipelineNaming(stream, operation.getSerializedSize(), operation));
    }

    /**
     * Makes the step of an operation in a keyspace. An invalid operation has its result
     * at once.
     */
    PipelineStep step(PipelineStream stream, PipelineOperation operation, int keyspace) {
        int bytes = operation.getSerializedSize();
        try {
            return switch (operation.getOperationCase()) {
                case PUT ->
                        write(
                                stream,
                                bytes,
                                operation.getPut().getReturnPrevious()
                                        ? PipelineStep.Answer.MAY_BE_LARGE
                                        : PipelineStep.Answer.SMALL,
                                requests.put(keyspace, operation.getPut()),
                                PipelineResult.Builder::setPut);
                case DELETE ->
                        write(
                                stream,
                                bytes,
                                answerOf(operation.getDelete()),
                                requests.delete(keyspace, operation.getDelete()),
                                PipelineResult.Builder::setDelete);
                case TXN ->
                        write(
                                stream,
                                bytes,
                                answerOf(operation.getTxn()),
                                requests.txn(keyspace, operation.getTxn()),
                                PipelineResult.Builder::setTxn);
                case GET -> new PipelineGet(stream, bytes, requests.get(operation.getGet()));
                case OPERATION_NOT_SET ->
                        throw Failures.invalid("an operation of the batch is empty or unknown");
            };
        } catch (StatusRuntimeException objection) {
            return PipelineStep.refused(stream, bytes, objection);
        }
    }

    private static <T> PipelineStep write(
            PipelineStream stream,
            int bytes,
            PipelineStep.Answer size,
            Write<T> write,
            BiFunction<PipelineResult.Builder, T, PipelineResult.Builder> result) {
        BiFunction<Outcome, Standing, PipelineResult> answered =
                (outcome, standing) ->
                        result.apply(
                                        PipelineResult.newBuilder(),
                                        write.response().apply(outcome, standing))
                                .build();
        return new PipelineWrite(stream, bytes, size, write, answered);
    }

    private static PipelineStep.Answer answerOf(DeleteRequest delete) {
        return delete.getReturnPrevious()
                ? PipelineStep.Answer.MAY_BE_LARGE
                : PipelineStep.Answer.SMALL;
    }

    /** The response to a transaction with only puts takes a few bytes for each. */
    private static PipelineStep.Answer answerOf(TxnRequest request) {
        boolean putsAlone =
                request.getTxn().getSuccessList().stream().allMatch(Pipelines::isPlainPut)
                        && request.getTxn().getFailureList().stream()
                                .allMatch(Pipelines::isPlainPut);
        return putsAlone ? PipelineStep.Answer.SMALL : PipelineStep.Answer.MAY_BE_LARGE;
    }

    private static boolean isPlainPut(io.quorate.v1.TxnOperation operation) {
        return operation.hasPut() && !operation.getPut().getReturnPrevious();
    }
}
