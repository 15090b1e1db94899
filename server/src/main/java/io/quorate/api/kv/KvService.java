package io.quorate.api.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.auth.Permit;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.ResponseHeaders;
import io.quorate.transport.Responses;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.DeleteResponse;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.MultiTxnResponse;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.UpdateResponse;

/**
 * Serves puts, gets, deletes, ranges and transactions, as single calls and on streams of batches.
 * It checks requests, and the replica answers them.
 */
public final class KvService extends KvGrpc.KvImplBase {

    private final KeyspaceResolver names;
    private final WriteSubmitter writes;
    private final ResponseHeaders headers;
    private final KvRequests requests;
    private final GrpcErrors failures;
    private final HistoricalGets historicalGets;
    private final RangeReads ranges;
    private final Pipelines pipelines;
    private final MultiTxns multiTxns;

    public KvService(
            GroupContext context,
            HistoricalGets historicalGets,
            Pipelines pipelines,
            MultiTxns multiTxns) {
        this.multiTxns = multiTxns;
        this.names = context.names();
        this.writes = context.writes();
        this.headers = context.headers();
        this.requests = new KvRequests(context.names(), context.headers());
        this.failures = context.failures();
        this.historicalGets = historicalGets;
        this.ranges = new RangeReads(context.reads());
        this.pipelines = pipelines;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
        Permit permit = Permit.ofCall();
        names.resolve(
                request.getContext(),
                responses,
                keyspace -> writes.write(permit, requests.put(keyspace, request), responses));
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> responses) {
        Permit permit = Permit.ofCall();
        names.resolve(
                request.getContext(),
                responses,
                keyspace -> writes.write(permit, requests.delete(keyspace, request), responses));
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> responses) {
        names.resolve(
                request.getContext(),
                responses,
                _ -> {
                    throw GrpcErrors.unsupported(
                            "a consensus keyspace has no counters or sets that merge: use a"
                                    + " transaction, or a quorum keyspace; not done");
                });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> responses) {
        Permit permit = Permit.ofCall();
        names.resolve(
                request.getContext(),
                responses,
                keyspace -> writes.write(permit, requests.txn(keyspace, request), responses));
    }

    @Override
    public void multiTxn(MultiTxnRequest request, StreamObserver<MultiTxnResponse> responses) {
        multiTxns.run(Permit.ofCall(), request, responses);
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> responses) {
        Responses.checked(responses, () -> get(requests.get(Permit.ofCall(), request), responses));
    }

    private void get(KvRequests.Get get, StreamObserver<GetResponse> responses) {
        FailureCallback caller = FailureCallback.of(responses, failures);
        switch (get.level()) {
            case ReadLevel.Current _, ReadLevel.Session _, ReadLevel.Bounded _ ->
                    names.read(
                            get.level(),
                            get.keyspace(),
                            get.guard(),
                            caller,
                            (state, position, keyspace) ->
                                    Responses.send(
                                            responses,
                                            get.read(state, keyspace, position, headers)));
            case ReadLevel.AtRevision at ->
                    historicalGets.begin(
                            get, at, caller, response -> Responses.send(responses, response));
        }
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
        Responses.checked(
                responses,
                () -> ranges.begin(request, (ServerCallStreamObserver<RangeResponse>) responses));
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> responses) {
        return pipelines.open((ServerCallStreamObserver<PipelineResponse>) responses);
    }
}
