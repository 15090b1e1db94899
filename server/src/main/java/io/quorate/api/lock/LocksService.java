package io.quorate.api.lock;

import io.grpc.stub.StreamObserver;
import io.quorate.transport.Responses;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.UnlockRequest;
import io.quorate.v1.UnlockResponse;

import java.util.Optional;

/** Serves distributed locks, which clients get in the order of their requests. */
public final class LocksService extends LocksGrpc.LocksImplBase {

    private final LockContext context;

    public LocksService(LockContext context) {
        this.context = context;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> responses) {
        Responses.checked(responses, () -> begin(request, responses));
    }

    private void begin(LockRequest request, StreamObserver<LockResponse> responses) {
        var waitRequest =
                new LockWaiter.WaitRequest(
                        LockQueue.of(request.getName()),
                        request.getContext().getKeyspace(),
                        request.getLease(),
                        Optional.empty(),
                        request.getCreateRevision(),
                        request.getWaitMs());
        waitRequest.check();
        LockWaiter.ResponseFactory<LockResponse> response =
                (header, place, isFirst) ->
                        LockResponse.newBuilder()
                                .setHeader(header)
                                .setFence(place)
                                .setHeld(isFirst)
                                .build();
        new LockWaiter<>(waitRequest, responses, response, context).begin();
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> responses) {
        context.dequeue(
                request.getFence(),
                responses,
                (header, isReleased) ->
                        UnlockResponse.newBuilder()
                                .setHeader(header)
                                .setReleased(isReleased)
                                .build());
    }
}
