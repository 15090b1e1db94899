package io.quorate.api.etcd;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.call.EtcdError;
import io.quorate.core.command.Limits;
import io.quorate.etcd.Etcd;
import io.quorate.v1.Compare;
import io.quorate.v1.Relation;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnDelete;
import io.quorate.v1.TxnDeleteResult;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnOperationResult;
import io.quorate.v1.TxnPutResult;
import io.quorate.v1.TxnRead;
import io.quorate.v1.TxnReadResult;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.TxnResult;

import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Translates an etcd transaction into a Quorate transaction, and translates the result back.
 *
 * <p>The two stores differ on nested transactions. etcd evaluates all conditions before it runs any
 * operation, whereas in Quorate a nested condition sees the writes of earlier operations. To get
 * etcd's behavior, this class moves a nested condition to the front if an earlier operation writes
 * a key that the condition compares. For example:
 *
 * <pre>{@code [put, if C then A else B]  becomes  [if C then [put, A] else [put, B]]}</pre>
 *
 * <p>A nested condition is also moved to the front if one of its branches contains an invalid
 * operation, such as a read at a compacted revision. If that branch is taken, the transaction then
 * fails before it has written anything.
 */
final class TxnPlan {

    private final TxnStep.Branch root;
    private final IdentityHashMap<Etcd.RequestOp, Boolean> decisions = new IdentityHashMap<>();
    private final IdentityHashMap<Etcd.RequestOp, Etcd.ResponseOp> results =
            new IdentityHashMap<>();

    /**
     * How many more transaction steps may be copied before the transaction is rejected as too
     * large. When a nested condition moves to the front, the steps before and after it are copied
     * into both of its branches.
     */
    private long copiesLeft = Limits.TXN_TOTAL_MAX;

    private long revision;

    /**
     * Plans an etcd transaction. etcd evaluates all conditions before any operation, so the plan
     * moves each nested condition ahead of the operations that could affect it. The operations
     * around such a condition are copied into both of its branches. Throws etcd's "too many
     * operations" error if too many copies are needed.
     */
    TxnPlan(TxnStep.Branch steps) {
        root = steps.map(this::hoist);
    }

    private List<TxnStep> hoist(List<TxnStep> steps) {
        for (int i = 0; i < steps.size() && steps.size() > 1; i++) {
            if (!(steps.get(i) instanceof TxnStep.Branch branch)) continue;
            List<TxnStep> before = steps.subList(0, i);
            List<TxnStep> after = steps.subList(i + 1, steps.size());
            if (!mustPrecede(branch, before)) continue;
            copiesLeft -=
                    Stream.concat(before.stream(), after.stream()).flatMap(TxnStep::all).count();
            if (copiesLeft < 0) throw EtcdError.TOO_MANY_OPERATIONS.exception();
            return List.of(branch.map(own -> hoist(concat(before, own, after))));
        }
        return steps.stream()
                .map(step -> step instanceof TxnStep.Branch branch ? branch.map(this::hoist) : step)
                .toList();
    }

    private static List<TxnStep> concat(
            List<TxnStep> before, List<TxnStep> own, List<TxnStep> after) {
        return Stream.of(before, own, after).flatMap(List::stream).toList();
    }

    private static boolean mustPrecede(TxnStep.Branch branch, List<TxnStep> before) {
        List<EtcdKeys> written =
                before.stream()
                        .flatMap(TxnStep::all)
                        .flatMap(step -> step.written().stream())
                        .toList();
        Stream<EtcdKeys> compared =
                branch.branches()
                        .flatMap(nested -> nested.compares().stream())
                        .map(TxnParser::keys);
        return branch.all().anyMatch(TxnStep.Failing.class::isInstance)
                || compared.anyMatch(keys -> written.stream().anyMatch(keys::overlaps));
    }

    Txn toQuorate() {
        return txn(root, 1);
    }

    private static Txn txn(TxnStep.Branch branch, int depth) {
        if (depth > Limits.TXN_DEPTH_MAX) throw EtcdError.TOO_MANY_OPERATIONS.exception();
        var txn = Txn.newBuilder();
        branch.compares().forEach(compare -> compare(compare).ifPresent(txn::addCompares));
        return txn.addAllSuccess(operations(branch.success(), depth))
                .addAllFailure(operations(branch.failure(), depth))
                .build();
    }

    private static List<TxnOperation> operations(List<TxnStep> steps, int depth) {
        if (failure(steps).isPresent()) return List.of();
        return steps.stream()
                .flatMap(step -> operations(step, depth).stream())
                .map(TxnOperation.Builder::build)
                .toList();
    }

    private static Optional<StatusRuntimeException> failure(List<TxnStep> steps) {
        return steps.stream()
                .filter(TxnStep.Failing.class::isInstance)
                .map(step -> ((TxnStep.Failing) step).why())
                .findFirst();
    }

    private static List<TxnOperation.Builder> operations(TxnStep step, int depth) {
        var operation = TxnOperation.newBuilder();
        return switch (step) {
            case TxnStep.Put(var _, Etcd.PutRequest put) -> {
                operation
                        .getPutBuilder()
                        .setKey(put.getKey())
                        .setValue(put.getValue())
                        .setLease(put.getLease())
                        .setReturnPrevious(put.getPrevKv());
                yield List.of(operation);
            }
            case TxnStep.Delete(Etcd.RequestOp origin, EtcdKeys keys) -> {
                var delete = TxnDelete.newBuilder();
                if (keys.isOne()) delete.setKey(keys.start());
                else delete.setRange(keys.range());
                delete.setReturnPrevious(origin.getRequestDeleteRange().getPrevKv());
                yield List.of(operation.setDelete(delete));
            }
            case TxnStep.Read(var _, RangeQuery query) ->
                    reads(query).stream()
                            .map(read -> TxnOperation.newBuilder().setRead(read))
                            .toList();
            case TxnStep.Branch branch -> List.of(operation.setTxn(txn(branch, depth + 1)));
            case TxnStep.Known _, TxnStep.Failing _ -> List.of();
        };
    }

    /**
     * The Quorate reads that are needed to answer an etcd range query. etcd's response has both the
     * keys and the total number of keys in the range. One read normally provides both. If a filter
     * or a limit could leave keys out, a second read counts all keys in the range.
     */
    private static List<TxnRead.Builder> reads(RangeQuery query) {
        if (query.showsNoKeys()) return List.of(query.count());
        boolean maySkipKeys = query.isFiltered() || (query.isLimited() && !query.keys().isOne());
        return maySkipKeys ? List.of(query.read(), query.count()) : List.of(query.read());
    }

    /**
     * Translates an etcd compare into a Quorate compare. Quorate rejects a compare that has an
     * empty key range or a negative number, so this method evaluates such a compare itself. If the
     * compare is always true, the result is empty. If the compare is always false, the result is a
     * valid compare that is also always false.
     */
    private static Optional<Compare> compare(Etcd.Compare compare) {
        EtcdKeys keys = TxnParser.keys(compare);
        var own = Compare.newBuilder();
        switch (compare.getResult()) {
            case EQUAL -> own.setRelation(Relation.EQUAL);
            case GREATER -> own.setRelation(Relation.GREATER);
            case LESS -> own.setRelation(Relation.LESS);
            case NOT_EQUAL -> own.setRelation(Relation.NOT_EQUAL);
            case UNRECOGNIZED -> throw unknownCompare();
        }
        switch (compare.getTarget()) {
            case VERSION -> own.setVersion(compare.getVersion());
            case CREATE -> own.setCreateRevision(compare.getCreateRevision());
            case MOD -> own.setModRevision(compare.getModRevision());
            case LEASE -> own.setLease(compare.getLease());
            case VALUE -> own.setValue(compare.getValue());
            case UNRECOGNIZED -> throw unknownCompare();
        }
        long number =
                own.getVersion() | own.getCreateRevision() | own.getModRevision() | own.getLease();
        if (!keys.isEmpty() && number >= 0)
            return Optional.of(
                    (keys.isOne() ? own.setKey(keys.start()) : own.setRange(keys.range())).build());
        if (!own.hasValue() && holdsForZero(own.getRelation(), number)) return Optional.empty();
        var never = Compare.newBuilder().setRelation(Relation.LESS).setVersion(0);
        return Optional.of(never.setKey(keys.start()).build());
    }

    private static boolean holdsForZero(Relation relation, long number) {
        return switch (relation) {
            case EQUAL -> number == 0;
            case GREATER -> number < 0;
            case LESS -> number > 0;
            default -> number != 0;
        };
    }

    private static StatusRuntimeException unknownCompare() {
        return Status.INVALID_ARGUMENT
                .withDescription("a compare has an unknown result or target")
                .asRuntimeException();
    }

    /**
     * Records the result of the Quorate transaction. Throws etcd's error if a branch that was taken
     * contains an invalid operation, such as a read at a compacted revision.
     */
    void finish(TxnResponse response) {
        revision = response.getHeader().getRevision() - (hasChanged(response.getResult()) ? 1 : 0);
        collect(root, response.getResult(), response.getHeader().getRevision());
    }

    private static boolean hasChanged(TxnResult result) {
        for (TxnOperationResult operationResult : result.getResultsList()) {
            if (operationResult.hasPut() || operationResult.getDelete().getDeleted() > 0)
                return true;
            if (operationResult.hasTxn() && hasChanged(operationResult.getTxn())) return true;
        }
        return false;
    }

    /**
     * Collects the results of a branch's operations, and gives each result a revision as etcd does.
     * Until the transaction first changes a key, results get the revision from before the
     * transaction. From that operation on, results get the transaction's own revision.
     *
     * @param made the transaction's own revision
     */
    private void collect(TxnStep.Branch branch, TxnResult result, long made) {
        decisions.put(branch.origin(), result.getSucceeded());
        List<TxnStep> steps = result.getSucceeded() ? branch.success() : branch.failure();
        Optional<StatusRuntimeException> failure = failure(steps);
        if (failure.isPresent()) throw failure.get();
        Iterator<TxnOperationResult> own = result.getResultsList().iterator();
        for (TxnStep step : steps) {
            var response = Etcd.ResponseOp.newBuilder();
            switch (step) {
                case TxnStep.Put put -> {
                    TxnPutResult done = own.next().getPut();
                    revision = made;
                    var putResponse = response.getResponsePutBuilder();
                    if (done.hasPrevious())
                        putResponse.setPrevKv(EtcdKeys.toEtcd(done.getPrevious()));
                    add(put.origin(), response);
                }
                case TxnStep.Delete delete -> {
                    TxnDeleteResult done = own.next().getDelete();
                    if (done.getDeleted() > 0) revision = made;
                    response.getResponseDeleteRangeBuilder()
                            .setDeleted(done.getDeleted())
                            .addAllPrevKvs(EtcdKeys.toEtcd(done.getPreviousList()));
                    add(delete.origin(), response);
                }
                case TxnStep.Read read -> {
                    TxnReadResult keys = own.next().getRead();
                    TxnReadResult counted =
                            reads(read.query()).size() > 1 ? own.next().getRead() : keys;
                    response.getResponseRangeBuilder()
                            .addAllKvs(EtcdKeys.toEtcd(keys.getKvsList()))
                            .setMore(keys.getMore())
                            .setCount(counted.getCount());
                    add(read.origin(), response);
                }
                case TxnStep.Known known -> add(known.origin(), known.result().toBuilder());
                case TxnStep.Branch inner -> collect(inner, own.next().getTxn(), made);
                case TxnStep.Failing failing -> throw failing.why();
            }
        }
    }

    private void add(Etcd.RequestOp origin, Etcd.ResponseOp.Builder result) {
        var header = Etcd.ResponseHeader.newBuilder().setRevision(revision);
        if (result.hasResponsePut()) result.getResponsePutBuilder().setHeader(header);
        else if (result.hasResponseRange()) result.getResponseRangeBuilder().setHeader(header);
        else result.getResponseDeleteRangeBuilder().setHeader(header);
        results.put(origin, result.build());
    }

    /** Whether the conditions of a transaction held. */
    boolean hasSucceeded(Etcd.RequestOp txn) {
        return decisions.get(txn);
    }

    /** Builds etcd's response to a transaction, nested like the request, with an empty header. */
    Etcd.TxnResponse.Builder response(Etcd.RequestOp txn) {
        var response =
                Etcd.TxnResponse.newBuilder()
                        .setHeader(Etcd.ResponseHeader.getDefaultInstance())
                        .setSucceeded(hasSucceeded(txn));
        Etcd.TxnRequest request = txn.getRequestTxn();
        for (Etcd.RequestOp operation :
                response.getSucceeded() ? request.getSuccessList() : request.getFailureList()) {
            if (operation.hasRequestTxn())
                response.addResponsesBuilder().setResponseTxn(response(operation));
            else response.addResponses(results.get(operation));
        }
        return response;
    }
}
