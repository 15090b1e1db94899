package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;

import io.quorate.call.EtcdError;
import io.quorate.core.command.Limits;
import io.quorate.etcd.Etcd;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.TxnRequest;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One attempt at an etcd transaction. Runs on the event loop.
 *
 * <p>Quorate's transactions lack two etcd features, which this class provides by reading before it
 * submits the transaction. The first is a read at a past revision. Reading early is safe there,
 * because a past revision never changes. The second is a put with {@code ignore_value} or {@code
 * ignore_lease}. This class reads the key's current value and lease, and the transaction commits
 * only if the key has not changed since that read.
 */
final class EtcdTxn {

    private final EtcdCall call;
    private final EtcdRanges ranges;
    private final Etcd.RequestOp request;
    private final IdentityHashMap<TxnStep, TxnStep> resolved = new IdentityHashMap<>();
    private final List<Etcd.Compare> unchanged = new ArrayList<>();
    private long readBytes;

    private EtcdTxn(EtcdCall call, EtcdRanges ranges, Etcd.RequestOp request) {
        this.call = call;
        this.ranges = ranges;
        this.request = request;
    }

    static CompletableFuture<Etcd.TxnResponse> run(
            EtcdCall call, EtcdRanges ranges, Etcd.TxnRequest txn) {
        var request = Etcd.RequestOp.newBuilder().setRequestTxn(txn).build();
        var admitted =
                needsNoLeader(txn) ? call.waits().isAdmittedLocally() : call.waits().isAdmitted();
        return admitted.thenCompose(
                _ -> new EtcdTxn(call, ranges, request).attempt(System.nanoTime()));
    }

    /**
     * Whether every operation is a serializable range read. etcd serves such a transaction from the
     * member's local state, without a leader.
     */
    private static boolean needsNoLeader(Etcd.TxnRequest txn) {
        return hasOnly(txn, operation -> operation.getRequestRange().getSerializable());
    }

    /** Whether no branch of a transaction writes, and none of its nested transactions either. */
    static boolean onlyReads(Etcd.TxnRequest txn) {
        return hasOnly(
                txn,
                operation ->
                        operation.hasRequestTxn()
                                ? onlyReads(operation.getRequestTxn())
                                : operation.hasRequestRange());
    }

    private static boolean hasOnly(Etcd.TxnRequest txn, Predicate<Etcd.RequestOp> kind) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .allMatch(kind);
    }

    /**
     * Whether to run the transaction on this member's local state, without the leader. True if the
     * transaction has operations and all of them are serializable reads.
     *
     * <p>A transaction with only compares has no operation that could ask for a serializable read.
     * Such a transaction runs locally only if the group has lost its leader.
     */
    private boolean isLocal() {
        Etcd.TxnRequest txn = request.getRequestTxn();
        return txn.getSuccessCount() + txn.getFailureCount() == 0
                ? call.node().group().hasLostLeader()
                : needsNoLeader(txn);
    }

    private CompletableFuture<Etcd.TxnResponse> attempt(long startNanos) {
        TxnStep.Branch steps = TxnParser.parse(request);
        CompletableFuture<Void> read = completedFuture(null);
        for (TxnStep step : steps.all().toList())
            read =
                    read.thenCompose(_ -> resolve(step))
                            .thenAccept(txnStep -> resolved.put(step, txnStep));
        return read.thenCompose(_ -> commit(steps.map(this::replace), startNanos));
    }

    private TxnStep replace(TxnStep step) {
        return step instanceof TxnStep.Branch branch
                ? branch.map(this::replace)
                : resolved.get(step);
    }

    private List<TxnStep> replace(List<TxnStep> steps) {
        return steps.stream().map(this::replace).toList();
    }

    private CompletableFuture<TxnStep> resolve(TxnStep step) {
        return switch (step) {
            case TxnStep.Put put
                    when put.request().getIgnoreValue() || put.request().getIgnoreLease() ->
                    complete(put);
            case TxnStep.Read read when isBeforeHistory(read.query().request().getRevision()) ->
                    completedFuture(failing(EtcdError.COMPACTED));
            case TxnStep.Read read when read.query().isOfPast() -> readPast(read);
            case TxnStep.Read read when read.query().keys().isEmpty() ->
                    completedFuture(known(read, Etcd.RangeResponse.getDefaultInstance()));
            case TxnStep.Delete delete when delete.keys().isEmpty() -> {
                var none = Etcd.DeleteRangeResponse.getDefaultInstance();
                var nothing = Etcd.ResponseOp.newBuilder().setResponseDeleteRange(none);
                yield completedFuture(new TxnStep.Known(delete.origin(), nothing.build()));
            }
            default -> completedFuture(step);
        };
    }

    private static TxnStep known(TxnStep.Read read, Etcd.RangeResponse found) {
        var result = Etcd.ResponseOp.newBuilder().setResponseRange(found).build();
        return new TxnStep.Known(read.origin(), result);
    }

    private static TxnStep failing(EtcdError why) {
        return new TxnStep.Failing(why.exception());
    }

    /**
     * Whether a read inside a transaction must fail as "compacted" because its revision is
     * negative. This imitates etcd, which always rejects revisions below -1, and also rejects -1
     * once the store has been compacted. etcd makes this check only inside transactions.
     */
    private boolean isBeforeHistory(long revision) {
        return revision < (call.node().group().state.compactedRevision() == 0 ? -1 : 0);
    }

    private CompletableFuture<TxnStep> complete(TxnStep.Put step) {
        var put = step.request().toBuilder();
        return call.ask(KvGrpc.getGetMethod(), GetRequest.newBuilder().setKey(put.getKey()).build())
                .thenApply(found -> {
                    unchanged.add(
                            Etcd.Compare.newBuilder()
                                    .setKey(put.getKey())
                                    .setTarget(Etcd.Compare.CompareTarget.MOD)
                                    .setModRevision(found.getKv().getModRevision())
                                    .build());
                    if (!found.hasKv()) return failing(EtcdError.KEY_NOT_FOUND);
                    if (put.getIgnoreValue()) put.setValue(count(found).getKv().getValue());
                    if (put.getIgnoreLease()) put.setLease(found.getKv().getLease());
                    return new TxnStep.Put(step.origin(), put.build());
                });
    }

    /**
     * Performs a transaction's read of a past revision, before the transaction is proposed. If that
     * revision is compacted or does not exist yet, the error is deferred: the transaction fails
     * only if it takes the branch that contains this read.
     */
    private CompletableFuture<TxnStep> readPast(TxnStep.Read step) {
        var range =
                RangeQuery.of(
                        step.query().request().toBuilder().setSerializable(isLocal()).build());
        var read = ranges.range(call, range).thenApply(found -> known(step, count(found)));
        read = EtcdErrors.recover(read, ErrorReason.COMPACTED, () -> failing(EtcdError.COMPACTED));
        return EtcdErrors.recover(
                read, ErrorReason.FUTURE_REVISION, () -> failing(EtcdError.FUTURE_REVISION));
    }

    /**
     * Adds a result's size to the bytes that the transaction has read, and throws if the total is
     * too large. Used for reads that run before the proposal, such as reads of a past revision.
     */
    private <M extends Message> M count(M found) {
        readBytes += found.getSerializedSize();
        if (readBytes > Limits.ENTRY_BYTES_MAX) throw EtcdError.TOO_LARGE.exception();
        return found;
    }

    private CompletableFuture<Etcd.TxnResponse> commit(TxnStep.Branch steps, long startNanos) {
        var guard = Etcd.RequestOp.newBuilder().build();
        var guarded = new TxnStep.Branch(guard, unchanged, List.of(steps), List.of());
        var plan = new TxnPlan(unchanged.isEmpty() ? steps : guarded);
        var txn = TxnRequest.newBuilder().setTxn(plan.toQuorate()).build();
        return call.ask(KvGrpc.getTxnMethod(), txn, this::isLocal)
                .thenCompose(done -> {
                    plan.finish(done);
                    if (!unchanged.isEmpty() && !plan.hasSucceeded(guard)) return retry(startNanos);
                    return call.waits()
                            .applied(done.getHeader())
                            .thenApply(header -> plan.response(request).setHeader(header).build());
                });
    }

    private CompletableFuture<Etcd.TxnResponse> retry(long startNanos) {
        if (!call.mayRetry(startNanos)) throw EtcdError.TOO_MANY_REQUESTS.exception();
        return new EtcdTxn(call, ranges, request).attempt(startNanos);
    }
}
