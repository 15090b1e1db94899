package io.quorate.api.lock;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Permit;
import io.quorate.call.Requests;
import io.quorate.call.WireKeys;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.Fence;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.ProclaimResponse;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.ResignResponse;
import io.quorate.v1.ResponseHeader;

import java.util.Optional;

/** Serves leader elections, which are locks whose holders publish a value. */
public final class ElectionsService extends ElectionsGrpc.ElectionsImplBase {

    private final LockContext context;

    public ElectionsService(LockContext context) {
        this.context = context;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> responses) {
        Responses.checked(responses, () -> begin(request, responses));
    }

    private void begin(CampaignRequest request, StreamObserver<CampaignResponse> responses) {
        var waitRequest =
                new LockWaiter.WaitRequest(
                        LockQueue.of(request.getName()),
                        request.getContext().getKeyspace(),
                        request.getLease(),
                        Optional.of(Requests.bytes(request.getValue())),
                        request.getCreateRevision(),
                        request.getWaitMs());
        waitRequest.check();
        LockWaiter.ResponseFactory<CampaignResponse> response =
                (header, place, isFirst) ->
                        CampaignResponse.newBuilder()
                                .setHeader(header)
                                .setFence(place)
                                .setElected(isFirst)
                                .build();
        new LockWaiter<>(waitRequest, responses, response, context).begin();
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> responses) {
        Fence place = request.getFence();
        Permit permit = Permit.ofCall().forLock();
        context.group()
                .names()
                .resolve(
                        place.getKeyspace(),
                        responses,
                        keyspace ->
                                context.group()
                                        .writes()
                                        .command(
                                                permit,
                                                LockCommands.proclaim(
                                                        keyspace,
                                                        place,
                                                        Requests.bytes(request.getValue())),
                                                responses,
                                                outcome ->
                                                        LockCommands.refuseUnlessProclaimed(
                                                                place, outcome),
                                                this::proclaimed));
    }

    private ProclaimResponse proclaimed(Outcome outcome, ReplicaPosition position) {
        ResponseHeader header =
                context.group().headers().ofChange(position, LockCommands.revision(outcome));
        return ProclaimResponse.newBuilder().setHeader(header).build();
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> responses) {
        context.dequeue(
                request.getFence(),
                responses,
                (header, isResigned) ->
                        ResignResponse.newBuilder()
                                .setHeader(header)
                                .setResigned(isResigned)
                                .build());
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> responses) {
        Permit permit = Permit.ofCall();
        context.group()
                .names()
                .resolve(
                        request.getContext().getKeyspace(),
                        responses,
                        keyspace -> {
                            LockQueue queue = LockQueue.of(request.getName()).in(keyspace);
                            context.group()
                                    .reads()
                                    .query(
                                            keyspace,
                                            permit.reading(queue::keysIn),
                                            responses,
                                            queue::first,
                                            (header, first) ->
                                                    Responses.send(
                                                            responses, response(header, first)));
                        });
    }

    static LeaderResponse response(ResponseHeader header, Optional<KeyVersion> first) {
        var response = LeaderResponse.newBuilder().setHeader(header);
        first.map(place -> WireKeys.keyValue(Payloads.toWire(place.key()), place.version()))
                .ifPresent(response::setLeader);
        return response.build();
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> responses) {
        Responses.checked(
                responses,
                () ->
                        new ElectionObserver(
                                        LockQueue.of(request.getName()),
                                        (ServerCallStreamObserver<LeaderResponse>) responses,
                                        context)
                                .begin(request.getContext().getKeyspace()));
    }
}
