package io.quorate.api.etcd;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.etcd.Etcd;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Serves one stream of lease renewals, and responds in request order. Runs on the event loop. */
final class KeepAliveStream implements StreamObserver<Etcd.LeaseKeepAliveRequest> {

    /**
     * The most renewals that one stream may have in flight. The limit is high because a client
     * renews all its leases on one stream, and renewals can be committed as one batch only if they
     * are in flight together.
     */
    private static final int IN_FLIGHT_MAX = 128;

    private final EtcdCall call;
    private final ServerCallStreamObserver<Etcd.LeaseKeepAliveResponse> responses;
    private final ArrayDeque<CompletableFuture<Etcd.LeaseKeepAliveResponse>> inFlight =
            new ArrayDeque<>();
    private boolean isRequested;
    private boolean isLast;

    KeepAliveStream(
            EtcdCall call, ServerCallStreamObserver<Etcd.LeaseKeepAliveResponse> responses) {
        this.call = call;
        this.responses = responses;
        responses.disableAutoRequest();
        responses.setOnReadyHandler(this::next);
    }

    /**
     * Sends the responses of finished renewals. Asks gRPC for the next request only if the client
     * keeps reading its responses.
     */
    private void next() {
        if (call.hasEnded()) return;
        while (!inFlight.isEmpty() && inFlight.peek().state() == Future.State.SUCCESS)
            responses.onNext(inFlight.poll().resultNow());
        if (isLast && inFlight.isEmpty()) {
            call.end();
            responses.onCompleted();
        } else if (!isRequested && inFlight.size() < IN_FLIGHT_MAX && responses.isReady()) {
            isRequested = true;
            responses.request(1);
        }
    }

    @Override
    public void onNext(Etcd.LeaseKeepAliveRequest request) {
        isRequested = false;
        if (!call.node().group().serves()) {
            call.fail(responses, EtcdAvailability.turnedAway());
            return;
        }
        inFlight.add(EtcdLeases.keepAlive(call, request));
        call.whenDone(inFlight.getLast(), responses, this::next);
        next();
    }

    @Override
    public void onError(Throwable broken) {}

    @Override
    public void onCompleted() {
        isLast = true;
        next();
    }
}
