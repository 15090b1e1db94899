package io.quorate.client;

import io.quorate.client.core.CallKind;
import io.quorate.v1.ListTransactionsRequest;
import io.quorate.v1.ListTransactionsResponse;
import io.quorate.v1.OpenTransaction;
import io.quorate.v1.PauseTransactionsRequest;
import io.quorate.v1.TransactionsGrpc;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists and pauses transactions across groups. {@link Kv#txn(MultiTxn)} runs them. */
public final class Transactions {

    /** How far a transaction has come. */
    public enum Stage {
        /** The participating groups are voting. */
        PREPARING,
        /** The transaction is committed, and some groups have not applied their parts yet. */
        COMMITTING,
        /** The transaction is aborted, and some groups have not unlocked its keys yet. */
        ABORTING
    }

    /**
     * A transaction across groups that is not complete.
     *
     * @param id the number of its coordinating group, a hyphen, and a number
     * @param groups the participating groups, ascending
     * @param waitsFor the groups that must act before it can proceed
     * @param age how long the answering member has known of it
     */
    public record Open(
            String id, Stage stage, List<Integer> groups, List<Integer> waitsFor, Duration age) {}

    /** The open transactions of the groups that one member holds. */
    public record OpenList(Header header, List<Open> transactions) implements CallResult {}

    /** A group's leader has paused new transactions. {@code open} counts its incomplete ones. */
    public record Paused(Header header, int open) implements CallResult {}

    private final KvClient client;

    Transactions(KvClient client) {
        this.client = client;
    }

    /** Lists the open transactions that the answering member knows of. Needs no majority. */
    public OpenList list() {
        var method = TransactionsGrpc.getListMethod();
        var request = ListTransactionsRequest.getDefaultInstance();
        CallFactory first = client.inGroup(Groups.FIRST).calls;
        return first.request(CallKind.LOCAL_READ, method, request, Transactions::all).await();
    }

    /** Like {@link #list}, at one member. The address is its client host:port. */
    public CompletableFuture<OpenList> listAsync(String address) {
        var method = TransactionsGrpc.getListMethod();
        var request = ListTransactionsRequest.getDefaultInstance();
        return client.inGroup(Groups.FIRST)
                .calls
                .askOne(address, method, request, Transactions::all)
                .userFuture();
    }

    private static OpenList all(ListTransactionsResponse response) {
        return new OpenList(
                Wire.header(response.getHeader()),
                response.getTransactionsList().stream().map(Transactions::open).toList());
    }

    private static Open open(OpenTransaction txn) {
        Stage stage =
                switch (txn.getStage()) {
                    case TRANSACTION_STAGE_COMMITTING -> Stage.COMMITTING;
                    case TRANSACTION_STAGE_ABORTING -> Stage.ABORTING;
                    case TRANSACTION_STAGE_PREPARING, TRANSACTION_STAGE_UNSPECIFIED, UNRECOGNIZED ->
                            Stage.PREPARING;
                };
        return new Open(
                txn.getId(),
                stage,
                List.copyOf(txn.getGroupsList()),
                List.copyOf(txn.getWaitsForList()),
                Duration.ofMillis(txn.getAgeMs()));
    }

    /**
     * Makes a group's leader reject the new transactions that it would coordinate. Clients retry
     * the rejected transactions. The pause ends if the leader changes.
     *
     * @param duration how long to pause from now, at most 30 seconds. It replaces any earlier
     *     pause, so zero ends a pause
     */
    public CompletableFuture<Paused> pauseAsync(int group, Duration duration) {
        var request =
                PauseTransactionsRequest.newBuilder().setDurationMs(duration.toMillis()).build();
        CallFactory calls = client.inGroup(group).calls;
        return calls.request(
                        CallKind.WRITE_ONCE,
                        TransactionsGrpc.getPauseMethod(),
                        request,
                        response ->
                                new Paused(Wire.header(response.getHeader()), response.getOpen()))
                .userFuture();
    }
}
