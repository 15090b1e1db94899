package io.quorate.api.kv;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.ClientWrite;
import io.quorate.api.group.GroupContext;
import io.quorate.api.group.KeyspaceResolver;
import io.quorate.api.group.ReadLevel;
import io.quorate.api.group.ViewReads;
import io.quorate.api.group.WriteSubmitter;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.FailureCallback;
import io.quorate.call.GrpcErrors;
import io.quorate.call.RejectionErrors;
import io.quorate.call.Requests;
import io.quorate.core.command.Command;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.RequiredPermissions;
import io.quorate.core.state.ReadOnlyTxn;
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
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.TxnResponse;
import io.quorate.v1.UpdateRequest;
import io.quorate.v1.UpdateResponse;

import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/**
 * Serves puts, gets, deletes, ranges and transactions, as single calls and in pipelines (streams of
 * batches). It checks the requests, and the replica answers them.
 */
public final class KvService implements KvGrpc.AsyncService {

    private final GroupContext group;
    private final KvRequests requests;
    private final Pipelines pipelines;
    private final MultiTxns multiTxns;

    public KvService(GroupContext group, Pipelines pipelines, MultiTxns multiTxns) {
        this.group = group;
        this.requests = new KvRequests(group.names(), group.headers());
        this.pipelines = pipelines;
        this.multiTxns = multiTxns;
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
        // requests.put validates the request, and builds a Command.Put of its key, value and lease.
        write(request.getContext(), responses, keyspace -> requests.put(keyspace, request));
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> responses) {
        write(request.getContext(), responses, keyspace -> requests.delete(keyspace, request));
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> responses) {
        if (ReadLevel.IS_LOCAL.get()) readLocally(request, responses);
        else write(request.getContext(), responses, keyspace -> requests.txn(keyspace, request));
    }

    /** Runs a transaction without writes on this member's own state, off the event loop. */
    private void readLocally(TxnRequest request, StreamObserver<TxnResponse> responses) {
        Permit permit = Permit.ofCall();
        IntFunction<Command.Txn> txn = keyspace -> TxnRequests.command(keyspace, request.getTxn());
        Requests.check(Limits.whyInvalid(txn.apply(Keyspaces.DEFAULT)));
        ReadGuard guard =
                (state, keyspace) ->
                        permit.authorize(
                                state,
                                user -> RequiredPermissions.areMet(txn.apply(keyspace), user));
        FailureCallback caller = group.names().failureCallback(responses);
        ViewReads.ViewReader reader =
                (header, view, keyspace) ->
                        group.reads()
                                .onPool(
                                        view,
                                        caller,
                                        snapshot -> ReadOnlyTxn.run(txn.apply(keyspace), snapshot),
                                        outcome -> respond(request, header, outcome, responses));
        group.reads()
                .begin(
                        ReadLevel.EVENTUAL,
                        request.getContext().getKeyspace(),
                        guard,
                        caller,
                        reader);
    }

    private static void respond(
            TxnRequest request,
            ResponseHeader header,
            Outcome outcome,
            StreamObserver<TxnResponse> responses) {
        if (outcome instanceof Outcome.Refused(Rejection why)) {
            Responses.fail(responses, RejectionErrors.status(why));
            return;
        }
        var result = WriteResponses.result(request.getTxn(), (Outcome.Txn) outcome);
        Responses.send(
                responses, TxnResponse.newBuilder().setHeader(header).setResult(result).build());
    }

    /**
     * Submits a write to this node's replica, after resolving the name of the request's keyspace to
     * an id.
     *
     * @param toWrite builds the write, given the keyspace's id
     */
    private <T> void write(
            RequestContext context,
            StreamObserver<T> responses,
            IntFunction<ClientWrite<T>> toWrite) {
        Permit permit = Permit.ofCall();
        WriteSubmitter writes = group.writes();
        IntConsumer submit = keyspace -> writes.write(permit, toWrite.apply(keyspace), responses);
        group.names().resolve(context, responses, submit);
    }

    @Override
    public void update(UpdateRequest request, StreamObserver<UpdateResponse> responses) {
        IntConsumer refuse =
                _ -> {
                    throw GrpcErrors.unsupported(
                            "a consensus keyspace has no counters or sets that merge: use a"
                                    + " transaction, or a quorum keyspace; not done");
                };
        group.names().resolve(request.getContext(), responses, refuse);
    }

    @Override
    public void multiTxn(MultiTxnRequest request, StreamObserver<MultiTxnResponse> responses) {
        multiTxns.run(Permit.ofCall(), request, responses);
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> responses) {
        KvRequests.Get get = requests.get(Permit.ofCall(), request);
        FailureCallback caller = group.names().failureCallback(responses);
        if (get.level() instanceof ReadLevel.AtRevision) {
            get.readPast(group.reads(), caller, response -> Responses.send(responses, response));
            return;
        }
        KeyspaceResolver.KeyspaceReader respond =
                (state, position, keyspace) -> {
                    ResponseHeader header = get.level().header(group.headers(), position);
                    Responses.send(responses, get.read(state, keyspace, header));
                };
        group.names().read(get.level(), get.keyspace(), get.guard(), caller, respond);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
        RangePager.begin(
                group.reads(), request, (ServerCallStreamObserver<RangeResponse>) responses);
    }

    @Override
    public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> responses) {
        return pipelines.open((ServerCallStreamObserver<PipelineResponse>) responses);
    }
}
