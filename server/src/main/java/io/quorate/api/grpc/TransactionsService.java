package io.quorate.api.grpc;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Failure;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.txn.TxnDriver;
import io.quorate.replica.txn.TxnStatus;
import io.quorate.transport.Responses;
import io.quorate.v1.ListTransactionsRequest;
import io.quorate.v1.ListTransactionsResponse;
import io.quorate.v1.PauseTransactionsRequest;
import io.quorate.v1.PauseTransactionsResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TransactionStage;
import io.quorate.v1.TransactionsGrpc;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Lists and pauses cross-group transactions. Runs on the event loop. */
final class TransactionsService extends TransactionsGrpc.TransactionsImplBase {

    /** The longest pause, so that a crashed backup cannot block transactions for long. */
    private static final long PAUSE_MILLIS_MAX = 30_000;

    private final ServedGroup group;
    private final TxnDriver txns;
    private final ResponseHeaders headers;
    private final GrpcErrors failures;

    TransactionsService(GroupContext context, ServedGroup group, TxnDriver txns) {
        this.group = group;
        this.txns = txns;
        this.headers = context.headers();
        this.failures = context.failures();
    }

    @Override
    public void list(
            ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> responses) {
        var response = ListTransactionsResponse.newBuilder().setHeader(header());
        for (TxnStatus txn : txns.open()) {
            response.addTransactionsBuilder()
                    .setId(txn.id().toString())
                    .setStage(stage(txn.stage()))
                    .addAllGroups(numbers(txn.groups()))
                    .addAllWaitsFor(numbers(txn.waitsFor()))
                    .setAgeMs(TimeUnit.NANOSECONDS.toMillis(txn.ageNanos()));
        }
        Responses.send(responses, response.build());
    }

    private static TransactionStage stage(TxnStatus.Stage stage) {
        return switch (stage) {
            case PREPARING -> TransactionStage.TRANSACTION_STAGE_PREPARING;
            case COMMITTING -> TransactionStage.TRANSACTION_STAGE_COMMITTING;
            case ABORTING -> TransactionStage.TRANSACTION_STAGE_ABORTING;
        };
    }

    private static List<Integer> numbers(List<GroupId> groups) {
        return groups.stream().map(GroupId::value).toList();
    }

    @Override
    public void pause(
            PauseTransactionsRequest request, StreamObserver<PauseTransactionsResponse> responses) {
        long millis = request.getDurationMs();
        if (millis < 0 || millis > PAUSE_MILLIS_MAX) {
            Responses.fail(
                    responses, GrpcErrors.invalid("duration_ms is at most " + PAUSE_MILLIS_MAX));
        } else if (!group.engineView().leads()) {
            Responses.fail(
                    responses, failures.of(new Failure.NotLeader(group.engineView().leader())));
        } else {
            int open = txns.pause(group.id(), TimeUnit.MILLISECONDS.toNanos(millis));
            Responses.send(
                    responses,
                    PauseTransactionsResponse.newBuilder()
                            .setHeader(header())
                            .setOpen(open)
                            .build());
        }
    }

    private ResponseHeader header() {
        return headers.ofRead(group.position(), ReplicaInput.ReadLevel.EVENTUAL);
    }
}
