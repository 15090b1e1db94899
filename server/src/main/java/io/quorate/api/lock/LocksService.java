package io.quorate.api.lock;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.api.group.GroupContext;
import io.quorate.auth.Permit;
import io.quorate.auth.ReadGuard;
import io.quorate.call.Requests;
import io.quorate.call.WireKeys;
import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Outcome;
import io.quorate.replica.api.ReplicaInput;
import io.quorate.replica.api.ReplicaPosition;
import io.quorate.replica.watch.WatchHub;
import io.quorate.transport.Payloads;
import io.quorate.transport.Responses;
import io.quorate.v1.CampaignRequest;
import io.quorate.v1.CampaignResponse;
import io.quorate.v1.ElectionsGrpc;
import io.quorate.v1.Fence;
import io.quorate.v1.LeaderRequest;
import io.quorate.v1.LeaderResponse;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.ProclaimRequest;
import io.quorate.v1.ProclaimResponse;
import io.quorate.v1.ResignRequest;
import io.quorate.v1.ResignResponse;
import io.quorate.v1.ResponseHeader;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.UnlockResponse;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Serves distributed locks, which clients get in the order of their requests, and leader elections,
 * which are locks whose holders publish a value. {@code clock} gives monotonic nanoseconds.
 */
public record LocksService(GroupContext group, WatchHub hub, LongSupplier clock)
        implements LocksGrpc.AsyncService, ElectionsGrpc.AsyncService {

    /** Runs a task on the event loop. Any thread may call this. */
    void onLoop(StreamObserver<?> call, Runnable what) {
        group.read(ReplicaInput.ReadLevel.EVENTUAL, call, (_, _) -> what.run());
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> responses) {
        new LockWaiter<>(this, request, Optional.empty(), responses, lock -> lock).begin();
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> responses) {
        dequeue(request.getFence(), request.getModRevision(), responses, LocksService::unlocked);
    }

    private static UnlockResponse unlocked(ResponseHeader header, Boolean isReleased) {
        return UnlockResponse.newBuilder().setHeader(header).setReleased(isReleased).build();
    }

    /**
     * Removes an entry from a lock's queue, and responds to the client.
     *
     * @param response builds the response, given its header and whether the entry existed
     */
    private <R> void dequeue(
            Fence place,
            long modRevision,
            StreamObserver<R> responses,
            BiFunction<ResponseHeader, Boolean, R> response) {
        Permit permit = Permit.ofCall().forLock();
        BiFunction<Outcome, ReplicaPosition, R> respond =
                (done, at) -> response.apply(header(done, at), LockCommands.dequeued(done));
        IntConsumer submit =
                keyspace -> {
                    Command command = LockCommands.dequeue(keyspace, place, modRevision);
                    group.writes().command(permit, command, responses, respond);
                };
        group.names().resolve(place.getKeyspace(), responses, submit);
    }

    /** The response header for a command that may have changed a lock's queue of waiters. */
    private ResponseHeader header(Outcome outcome, ReplicaPosition position) {
        return group.headers().ofChange(position, LockCommands.txn(outcome).revision());
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> responses) {
        LockRequest lock =
                LockRequest.newBuilder()
                        .setContext(request.getContext())
                        .setName(request.getName())
                        .setLease(request.getLease())
                        .setCreateRevision(request.getCreateRevision())
                        .setWaitMs(request.getWaitMs())
                        .setTakesOver(request.getTakesOver())
                        .build();
        Optional<Bytes> value = Optional.of(Requests.bytes(request.getValue()));
        new LockWaiter<>(this, lock, value, responses, LocksService::campaigned).begin();
    }

    private static CampaignResponse campaigned(LockResponse lock) {
        return CampaignResponse.newBuilder()
                .setHeader(lock.getHeader())
                .setFence(lock.getFence())
                .setElected(lock.getHeld())
                .setModRevision(lock.getModRevision())
                .setHeldModRevision(lock.getHeldModRevision())
                .build();
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> responses) {
        Fence place = request.getFence();
        Permit permit = Permit.ofCall().forLock();
        UnaryOperator<Outcome> validate = done -> LockCommands.refuseUnlessProclaimed(place, done);
        IntConsumer submit =
                keyspace -> {
                    Bytes value = Requests.bytes(request.getValue());
                    Command command = LockCommands.proclaim(keyspace, place, value);
                    group.writes().command(permit, command, responses, validate, this::proclaimed);
                };
        group.names().resolve(place.getKeyspace(), responses, submit);
    }

    private ProclaimResponse proclaimed(Outcome outcome, ReplicaPosition position) {
        return ProclaimResponse.newBuilder().setHeader(header(outcome, position)).build();
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> responses) {
        dequeue(request.getFence(), 0, responses, LocksService::resigned);
    }

    private static ResignResponse resigned(ResponseHeader header, Boolean isResigned) {
        return ResignResponse.newBuilder().setHeader(header).setResigned(isResigned).build();
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> responses) {
        Permit permit = Permit.ofCall();
        BiConsumer<ResponseHeader, Optional<KeyVersion>> respond =
                (header, first) -> Responses.send(responses, response(header, first));
        IntConsumer read =
                keyspace -> {
                    LockQueue queue = LockQueue.of(request.getName()).in(keyspace);
                    ReadGuard guard = permit.reading(queue::keysIn);
                    group.reads().query(keyspace, guard, responses, queue::first, respond);
                };
        group.names().resolve(request.getContext().getKeyspace(), responses, read);
    }

    static LeaderResponse response(ResponseHeader header, Optional<KeyVersion> first) {
        var response = LeaderResponse.newBuilder().setHeader(header);
        first.map(place -> WireKeys.keyValue(Payloads.toWire(place.key()), place.version()))
                .ifPresent(response::setLeader);
        return response.build();
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> responses) {
        var call = (ServerCallStreamObserver<LeaderResponse>) responses;
        String keyspace = request.getContext().getKeyspace();
        new ElectionObserver(LockQueue.of(request.getName()), call, this).begin(keyspace);
    }
}
