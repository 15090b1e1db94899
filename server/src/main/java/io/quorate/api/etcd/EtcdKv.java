package io.quorate.api.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.ServerCallHandler;
import io.quorate.api.Dispatcher;
import io.quorate.auth.AccessControl.Port;
import io.quorate.call.EtcdError;
import io.quorate.etcd.Etcd;
import io.quorate.v1.CompactRequest;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.HistoryGrpc;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Implements etcd's KV service. Translates each call into the matching call of Quorate's API, and
 * makes that call within this process through {@link EtcdCall#ask}. Runs on the event loop.
 */
final class EtcdKv {

    private static final long REMOVAL_POLL_MILLIS = 100;

    /**
     * Serves range reads. All keyspaces share this instance, so that one memory limit covers all
     * large range reads.
     */
    private final EtcdRanges ranges = new EtcdRanges();

    private final Map<Port, ServerCallHandler<GetRequest, GetResponse>> gets =
            new EnumMap<>(Port.class);

    EtcdKv(Dispatcher dispatcher) {
        for (Port port : Port.values())
            gets.put(port, dispatcher.handler(port, KvGrpc.getGetMethod()));
    }

    void range(
            EtcdUnaryCall<Etcd.RangeRequest, Etcd.RangeResponse> unary, Etcd.RangeRequest request) {
        EtcdCall call = unary.call;
        RangeQuery query = RangeQuery.of(request);
        if (query.isGet() && !query.isOfPast() && call.waits().isAdmittedNow())
            new EtcdGet(unary, query).start(gets.get(call.client().port()));
        else unary.respondWith(admit(call, request).thenCompose(_ -> ranges.range(call, query)));
    }

    private static CompletableFuture<Void> admit(EtcdCall call, Etcd.RangeRequest request) {
        return request.getSerializable()
                ? call.waits().isAdmittedLocally()
                : call.waits().isAdmitted();
    }

    CompletableFuture<Etcd.TxnResponse> txn(EtcdCall call, Etcd.TxnRequest request) {
        return EtcdTxn.run(call, ranges, request);
    }

    CompletableFuture<Etcd.PutResponse> put(EtcdCall call, Etcd.PutRequest request) {
        if (TxnParser.checked(request).getIgnoreValue() || request.getIgnoreLease()) {
            return alone(call, Etcd.RequestOp.newBuilder().setRequestPut(request))
                    .thenApply(EtcdKv::putResponse);
        }
        var put =
                PutRequest.newBuilder()
                        .setKey(request.getKey())
                        .setValue(request.getValue())
                        .setLease(request.getLease())
                        .setReturnPrevious(request.getPrevKv());
        return call.ask(KvGrpc.getPutMethod(), put.build())
                .thenCompose(done -> {
                    var response = Etcd.PutResponse.newBuilder();
                    if (done.hasPrevious()) response.setPrevKv(EtcdKeys.toEtcd(done.getPrevious()));
                    return call.waits()
                            .applied(done.getHeader())
                            .thenApply(header -> response.setHeader(header).build());
                });
    }

    private static Etcd.PutResponse putResponse(Etcd.TxnResponse txn) {
        return txn.getResponses(0).getResponsePut().toBuilder().setHeader(txn.getHeader()).build();
    }

    CompletableFuture<Etcd.DeleteRangeResponse> delete(
            EtcdCall call, Etcd.DeleteRangeRequest request) {
        EtcdKeys keys = TxnParser.keys(request);
        var response = Etcd.DeleteRangeResponse.newBuilder();
        if (keys.isEmpty()) {
            return alone(call, Etcd.RequestOp.newBuilder().setRequestDeleteRange(request))
                    .thenApply(txn -> response.setHeader(txn.getHeader()).build());
        }
        var delete = DeleteRequest.newBuilder().setReturnPrevious(request.getPrevKv());
        if (keys.isOne()) delete.setKey(keys.start());
        else delete.setRange(keys.range());
        var deleted = call.ask(KvGrpc.getDeleteMethod(), delete.build());
        if (!request.getPrevKv() && !keys.isOne())
            deleted =
                    EtcdErrors.fallBack(
                            deleted,
                            ErrorReason.TOO_LARGE,
                            () -> LargeDelete.run(call, keys.range()));
        return deleted.thenCompose(done -> {
            response.setDeleted(done.getDeleted())
                    .addAllPrevKvs(EtcdKeys.toEtcd(done.getPreviousList()));
            return call.waits()
                    .applied(done.getHeader())
                    .thenApply(header -> response.setHeader(header).build());
        });
    }

    private CompletableFuture<Etcd.TxnResponse> alone(
            EtcdCall call, Etcd.RequestOp.Builder operation) {
        return txn(call, Etcd.TxnRequest.newBuilder().addSuccess(operation).build());
    }

    CompletableFuture<Etcd.CompactionResponse> compact(
            EtcdCall call, Etcd.CompactionRequest request) {
        // Refuse to compact a non-default keyspace that is stored in the default keyspace's
        // consensus group. All keyspaces in that group share one MVCC history, so the compaction
        // would affect the others too.
        if (!call.node().keyspace().isDefault() && call.node().group().id.isFirst())
            throw EtcdError.DENIED.exception();
        if (request.getRevision() < 1) throw EtcdError.COMPACTED.exception();
        var compact = CompactRequest.newBuilder().setRevision(request.getRevision()).build();
        var response = Etcd.CompactionResponse.newBuilder();
        return call.ask(HistoryGrpc.getCompactMethod(), compact)
                .thenCompose(_ -> compacted(call, request))
                .thenApply(_ -> response.setHeader(call.header()).build());
    }

    /**
     * Completes when this member has applied the compaction. If the request sets etcd's {@code
     * physical} flag, also waits until the compacted rows are removed.
     */
    private static CompletableFuture<Void> compacted(
            EtcdCall call, Etcd.CompactionRequest request) {
        var applied =
                call.waits()
                        .caughtUp()
                        .exceptionallyCompose(_ -> failedFuture(EtcdError.TIMED_OUT.exception()));
        if (!request.getPhysical()) return applied;
        return applied.thenCompose(_ -> removed(call, request.getRevision()));
    }

    private static CompletableFuture<Void> removed(EtcdCall call, long revision) {
        return EtcdCluster.status(call)
                .thenCompose(status ->
                        status.getRemovedRevision() >= revision
                                ? completedFuture(null)
                                : call.pause(REMOVAL_POLL_MILLIS)
                                        .thenCompose(_ -> removed(call, revision)));
    }
}
