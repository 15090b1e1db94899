package io.quorate.api.admin;

import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.call.GrpcErrors;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.txn.TxnDriver;
import io.quorate.replica.txn.TxnStatus;
import io.quorate.transport.Responses;
import io.quorate.v1.ListTransactionsRequest;
import io.quorate.v1.ListTransactionsResponse;
import io.quorate.v1.OpenTransaction;
import io.quorate.v1.PauseTransactionsRequest;
import io.quorate.v1.PauseTransactionsResponse;
import io.quorate.v1.TransactionStage;
import io.quorate.v1.TransactionsGrpc;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** Lists and pauses cross-group transactions. Runs on the event loop. */
record TransactionsService(GroupContext context, ServedGroup group, TxnDriver txns)
        implements TransactionsGrpc.AsyncService {

    /**
     * The longest pause of cross-group transactions that a backup can request. The limit ensures
     * that transactions resume even if the backup crashes.
     */
    private static final long PAUSE_MILLIS_MAX = 30_000;

    @Override
    public void list(
            ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> responses) {
        var response =
                ListTransactionsResponse.newBuilder().setHeader(group.header(context.headers()));
        txns.open().forEach(txn -> response.addTransactions(toWire(txn)));
        Responses.send(responses, response.build());
    }

    static OpenTransaction toWire(TxnStatus txn) {
        return OpenTransaction.newBuilder()
                .setId(txn.id().toString())
                .setStage(stage(txn.stage()))
                .addAllGroups(numbers(txn.groups()))
                .addAllWaitsFor(numbers(txn.waitsFor()))
                .setAgeMs(TimeUnit.NANOSECONDS.toMillis(txn.ageNanos()))
                .build();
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
        if (millis < 0 || millis > PAUSE_MILLIS_MAX)
            throw GrpcErrors.invalid("duration_ms is at most " + PAUSE_MILLIS_MAX);
        group.requireLeader(context.failures());
        int open = txns.pause(group.id(), TimeUnit.MILLISECONDS.toNanos(millis));
        var response = PauseTransactionsResponse.newBuilder().setOpen(open);
        Responses.send(responses, response.setHeader(group.header(context.headers())).build());
    }
}
