package io.quorate.api.lock;

import io.grpc.stub.StreamObserver;
import io.quorate.v1.LockRequest;
import io.quorate.v1.LockResponse;
import io.quorate.v1.LocksGrpc;
import io.quorate.v1.ResponseHeader;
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
        new LockWaiter<>(context, request, Optional.empty(), responses, lock -> lock).begin();
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> responses) {
        context.dequeue(request.getFence(), responses, LocksService::unlocked);
    }

    private static UnlockResponse unlocked(ResponseHeader header, Boolean isReleased) {
        return UnlockResponse.newBuilder().setHeader(header).setReleased(isReleased).build();
    }
}
