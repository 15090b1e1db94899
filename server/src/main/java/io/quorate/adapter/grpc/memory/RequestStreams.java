package io.quorate.adapter.grpc.memory;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The open streams of requests. What a client sends while the service asks for nothing stays in
 * gRPC's buffers, and only reading it frees them. On the loop.
 */
public final class RequestStreams implements ServerInterceptor {

    private final Set<Stream<?, ?>> open = new LinkedHashSet<>();

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        var stream = new Stream<>(call, Metered.ofCall());
        var requests = new Requests<>(next.startCall(stream, headers), stream);
        open.add(stream);
        return requests;
    }

    /**
     * Refuses the rest of each stream whose service asks for nothing, and drops what was sent
     * ahead. The service first answers what it has begun, so the client learns every outcome.
     */
    void refuseThoseHeldBack() {
        for (Stream<?, ?> stream : List.copyOf(open)) {
            if (stream.asked == 0) stream.refuseRest();
        }
    }

    private static final class Stream<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final Metered metered;

        /** How many more requests gRPC may deliver. */
        private long asked;

        private boolean isRefused;

        Stream(ServerCall<Q, A> call, Metered metered) {
            super(call);
            this.metered = metered;
        }

        @Override
        public void request(int requests) {
            asked += requests;
            super.request(requests);
        }

        void refuseRest() {
            isRefused = true;
            metered.refuseNow();
            request(Integer.MAX_VALUE);
        }
    }

    private final class Requests<Q> extends SimpleForwardingServerCallListener<Q> {

        private final Stream<Q, ?> stream;

        Requests(ServerCall.Listener<Q> listener, Stream<Q, ?> stream) {
            super(listener);
            this.stream = stream;
        }

        @Override
        public void onMessage(Q request) {
            stream.asked--;
            if (stream.isRefused) stream.metered.release();
            else super.onMessage(request);
        }

        @Override
        public void onCancel() {
            open.remove(stream);
            super.onCancel();
        }

        @Override
        public void onComplete() {
            open.remove(stream);
            super.onComplete();
        }
    }
}
