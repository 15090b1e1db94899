package io.quorate.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.quorate.call.EtcdError;
import io.quorate.etcd.Etcd;
import io.quorate.v1.Compare;
import io.quorate.v1.Relation;
import io.quorate.v1.Txn;

import org.junit.jupiter.api.Test;

import java.util.List;

final class TxnPlanTest {

    private static final ByteString A = ByteString.copyFromUtf8("a");
    private static final ByteString B = ByteString.copyFromUtf8("b");

    @Test
    void aBranchWithAStepThatFailsWritesNothing() {
        var put = Etcd.PutRequest.newBuilder().setKey(A).build();
        var write = new TxnStep.Put(Etcd.RequestOp.newBuilder().setRequestPut(put).build(), put);
        var failing = new TxnStep.Failing(EtcdError.COMPACTED.exception());

        assertEquals(Txn.getDefaultInstance(), plan(List.of(), List.of(write, failing)));
    }

    @Test
    void aRangeThatCanHaveNoKeyHasVersionZeroButNoValue() {
        var ofNoKey = Etcd.Compare.newBuilder().setKey(B).setRangeEnd(A);
        var version = ofNoKey.setTarget(Etcd.Compare.CompareTarget.VERSION).build();
        var value = ofNoKey.setTarget(Etcd.Compare.CompareTarget.VALUE).setValue(A).build();
        var never = Compare.newBuilder().setKey(B).setRelation(Relation.LESS).setVersion(0).build();

        assertEquals(List.of(), plan(List.of(version), List.of()).getComparesList());
        assertEquals(List.of(never), plan(List.of(value), List.of()).getComparesList());
    }

    private static Txn plan(List<Etcd.Compare> compares, List<TxnStep> success) {
        var origin = Etcd.RequestOp.getDefaultInstance();
        return new TxnPlan(new TxnStep.Branch(origin, compares, success, List.of())).toQuorate();
    }
}
