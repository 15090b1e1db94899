package io.quorate.deploy.overload;

import com.google.protobuf.ByteString;

import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyRange;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;

import java.util.List;
import java.util.random.RandomGenerator;

/** Requests that ask for as much as may be asked for: values of up to 1 MiB, and lists of them. */
final class LargeRequests {

    private static final int KEYS = 64;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);
    private static final ByteString FIRST = ByteString.copyFromUtf8("large/");
    private static final ByteString END = ByteString.copyFromUtf8("large0");

    private LargeRequests() {}

    static CallSpec any(RandomGenerator random) {
        return switch (random.nextInt(8)) {
            case 0, 1 -> new CallSpec(KvGrpc.getPutMethod(), List.of(put(random)));
            case 2, 3 -> new CallSpec(KvGrpc.getGetMethod(), List.of(get(random)));
            case 4 -> new CallSpec(KvGrpc.getRangeMethod(), List.of(range(random)));
            case 5 -> new CallSpec(WatchGrpc.getWatchMethod(), List.of(watch(random)));
            case 6 -> new CallSpec(KvGrpc.getTxnMethod(), List.of(txn(random)));
            default -> new CallSpec(KvGrpc.getPipelineMethod(), List.of(pipeline(random)));
        };
    }

    static CallSpec largestPut(RandomGenerator random) {
        var put = PutRequest.newBuilder().setKey(key(random)).setValue(VALUE);
        return new CallSpec(KvGrpc.getPutMethod(), List.of(put.build()));
    }

    private static ByteString key(RandomGenerator random) {
        return FIRST.concat(ByteString.copyFromUtf8("" + random.nextInt(KEYS)));
    }

    private static ByteString value(RandomGenerator random) {
        return VALUE.substring(random.nextInt(VALUE.size()));
    }

    private static PutRequest put(RandomGenerator random) {
        return PutRequest.newBuilder()
                .setKey(key(random))
                .setValue(value(random))
                .setReturnPrevious(random.nextBoolean())
                .build();
    }

    private static GetRequest get(RandomGenerator random) {
        return GetRequest.newBuilder().setKey(key(random)).setContext(anyLevel(random)).build();
    }

    private static RequestContext anyLevel(RandomGenerator random) {
        var level =
                random.nextBoolean() ? ConsistencyLevel.EVENTUAL : ConsistencyLevel.LINEARIZABLE;
        return RequestContext.newBuilder().setLevel(level).build();
    }

    private static RangeRequest range(RandomGenerator random) {
        return RangeRequest.newBuilder()
                .setContext(anyLevel(random))
                .setStart(FIRST)
                .setEnd(END)
                .setLimit(random.nextInt(KEYS))
                .build();
    }

    private static WatchRequest watch(RandomGenerator random) {
        return WatchRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setStart(FIRST).setEnd(END))
                .setPrevious(random.nextBoolean())
                .build();
    }

    private static TxnRequest txn(RandomGenerator random) {
        var txn = Txn.newBuilder();
        for (int i = 0; i < 3; i++) {
            var put = TxnPut.newBuilder().setKey(key(random)).setValue(VALUE.substring(700 << 10));
            txn.addSuccess(TxnOperation.newBuilder().setPut(put.setReturnPrevious(true)));
        }
        return TxnRequest.newBuilder().setTxn(txn).build();
    }

    private static PipelineRequest pipeline(RandomGenerator random) {
        var batch = PipelineRequest.newBuilder();
        for (int i = 0; i < 20; i++)
            batch.addOperations(PipelineOperation.newBuilder().setGet(get(random)));
        return batch.addOperations(PipelineOperation.newBuilder().setPut(put(random))).build();
    }
}
