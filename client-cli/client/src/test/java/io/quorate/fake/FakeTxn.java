package io.quorate.fake;

import com.google.protobuf.ByteString;

import io.quorate.v1.Compare;
import io.quorate.v1.KeyValue;
import io.quorate.v1.Relation;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnDeleteResult;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnOperationResult;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnPutResult;
import io.quorate.v1.TxnReadResult;
import io.quorate.v1.TxnResult;

import java.util.List;

/**
 * Does one transaction on the map of a {@link FakeCluster}. It knows only tests of equality and
 * operations on single keys, which is all that {@code kvctl verify} sends.
 */
final class FakeTxn {

    private final FakeCluster cluster;
    private final long revision;
    private boolean changed;

    FakeTxn(FakeCluster cluster) {
        this.cluster = cluster;
        this.revision = cluster.revision.get() + 1;
    }

    /** The revision that it made, or found. */
    long revision() {
        return changed ? revision : revision - 1;
    }

    TxnResult take(Txn txn) {
        boolean succeeds = txn.getComparesList().stream().allMatch(this::holds);
        var result = TxnResult.newBuilder().setSucceeded(succeeds);
        for (TxnOperation each : succeeds ? txn.getSuccessList() : txn.getFailureList()) {
            result.addResults(take(each));
        }
        if (changed) cluster.revision.set(revision);
        return result.build();
    }

    private TxnOperationResult take(TxnOperation operation) {
        var result = TxnOperationResult.newBuilder();
        return switch (operation.getOperationCase()) {
            case PUT -> result.setPut(put(operation.getPut())).build();
            case DELETE -> {
                List<KeyValue> gone = one(operation.getDelete().getKey());
                changed |= !gone.isEmpty();
                for (KeyValue kv : gone) cluster.remove(kv.getKey(), revision);
                yield result.setDelete(TxnDeleteResult.newBuilder().setDeleted(gone.size()))
                        .build();
            }
            case READ -> {
                List<KeyValue> found = one(operation.getRead().getKey());
                yield result.setRead(TxnReadResult.newBuilder().addAllKvs(found)).build();
            }
            case TXN, OPERATION_NOT_SET ->
                    throw new UnsupportedOperationException(operation.toString());
        };
    }

    private TxnPutResult put(TxnPut put) {
        changed = true;
        cluster.store(put.getKey(), put.getValue(), put.getLease(), revision);
        return TxnPutResult.getDefaultInstance();
    }

    private List<KeyValue> one(ByteString key) {
        if (key.isEmpty()) throw new UnsupportedOperationException("a range");
        KeyValue kv = cluster.map.get(key);
        return kv == null ? List.of() : List.of(kv);
    }

    private boolean holds(Compare compare) {
        if (compare.getRelation() != Relation.EQUAL)
            throw new UnsupportedOperationException(compare.toString());
        KeyValue kv = cluster.map.getOrDefault(compare.getKey(), KeyValue.getDefaultInstance());
        return switch (compare.getOperandCase()) {
            case VALUE -> kv.getValue().equals(compare.getValue());
            case VERSION -> kv.getVersion() == compare.getVersion();
            case MOD_REVISION -> kv.getModRevision() == compare.getModRevision();
            default -> throw new UnsupportedOperationException(compare.toString());
        };
    }
}
