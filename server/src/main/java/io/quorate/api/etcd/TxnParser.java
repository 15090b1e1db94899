package io.quorate.api.etcd;

import io.quorate.call.EtcdError;
import io.quorate.core.command.Limits;
import io.quorate.etcd.Etcd;

import java.util.ArrayList;
import java.util.List;

/** Parses an etcd transaction into steps. Throws etcd's error if it breaks etcd's rules. */
final class TxnParser {

    /** How many more operations are allowed. The limit bounds the quadratic duplicate-key check. */
    private int left = Limits.TXN_TOTAL_MAX;

    private TxnParser() {}

    static TxnStep.Branch parse(Etcd.RequestOp txn) {
        TxnStep.Branch root = new TxnParser().branch(txn, Limits.TXN_LIST_MAX);
        for (TxnStep.Branch branch : root.branches().toList()) {
            refuseDuplicates(branch.success());
            refuseDuplicates(branch.failure());
        }
        return root;
    }

    /**
     * Parses a transaction, which can be nested in another.
     *
     * @param listMax the maximum length of each of the transaction's lists: compare, success and
     *     failure. As in etcd, nesting lowers the limit: an inner transaction gets {@code listMax}
     *     minus the length of the outer transaction's longest list
     */
    private TxnStep.Branch branch(Etcd.RequestOp origin, int listMax) {
        Etcd.TxnRequest txn = origin.getRequestTxn();
        int operations = Math.max(txn.getSuccessCount(), txn.getFailureCount());
        int longest = Math.max(txn.getCompareCount(), operations);
        left -= txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount();
        if (longest > listMax || left < 0) throw EtcdError.TOO_MANY_OPERATIONS.exception();
        for (Etcd.Compare compare : txn.getCompareList()) {
            var _ = keys(compare);
        }
        return new TxnStep.Branch(
                origin,
                txn.getCompareList(),
                txn.getSuccessList().stream().map(op -> step(op, listMax - longest)).toList(),
                txn.getFailureList().stream().map(op -> step(op, listMax - longest)).toList());
    }

    static EtcdKeys keys(Etcd.Compare compare) {
        return new EtcdKeys(compare.getKey(), compare.getRangeEnd());
    }

    private TxnStep step(Etcd.RequestOp operation, int listMax) {
        return switch (operation.getRequestCase()) {
            case REQUEST_RANGE ->
                    new TxnStep.Read(operation, RangeQuery.of(operation.getRequestRange()));
            case REQUEST_PUT -> new TxnStep.Put(operation, checked(operation.getRequestPut()));
            case REQUEST_DELETE_RANGE ->
                    new TxnStep.Delete(operation, keys(operation.getRequestDeleteRange()));
            case REQUEST_TXN -> branch(operation, listMax);
            case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
        };
    }

    static EtcdKeys keys(Etcd.DeleteRangeRequest delete) {
        return new EtcdKeys(delete.getKey(), delete.getRangeEnd());
    }

    static Etcd.PutRequest checked(Etcd.PutRequest put) {
        if (put.getKey().isEmpty()) throw EtcdError.NO_KEY.exception();
        if (put.getIgnoreValue() && !put.getValue().isEmpty())
            throw EtcdError.VALUE_PROVIDED.exception();
        if (put.getIgnoreLease() && put.getLease() != 0) throw EtcdError.LEASE_PROVIDED.exception();
        EtcdLeases.requirePossible(put.getLease());
        return put;
    }

    /**
     * Rejects a list in which a put and another write touch the same key. The two branches of a
     * nested transaction may write the same key, because only one of them runs.
     */
    private static void refuseDuplicates(List<TxnStep> steps) {
        List<TxnStep> earlier = new ArrayList<>();
        for (TxnStep step : steps) {
            List<TxnStep> writes =
                    step.all().filter(txnStep -> txnStep.written().isPresent()).toList();
            for (TxnStep write : writes) {
                EtcdKeys keys = write.written().orElseThrow();
                for (TxnStep other : earlier) {
                    boolean hasPut = write instanceof TxnStep.Put || other instanceof TxnStep.Put;
                    if (hasPut && keys.overlaps(other.written().orElseThrow()))
                        throw EtcdError.DUPLICATE_KEY.exception();
                }
            }
            earlier.addAll(writes);
        }
    }
}
