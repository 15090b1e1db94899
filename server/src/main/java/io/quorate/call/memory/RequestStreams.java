package io.quorate.call.memory;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.Channel;
import io.quorate.transport.ConnectionTracker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tracks open client streams, so that their buffered requests can be dropped. gRPC buffers each
 * request until the service asks for it. The only way to free that memory is to read the request.
 * Runs on the event loop.
 */
public final class RequestStreams implements ServerInterceptor {

    private final List<ConnectionTracker> ports;
    private final Map<OpenStream, StreamListener<?>> open = new HashMap<>();

    public RequestStreams(List<ConnectionTracker> ports) {
        this.ports = List.copyOf(ports);
    }

    /**
     * Registers a client-streaming call with its HTTP/2 stream. That is the connection's newest
     * stream, because gRPC calls this method while it is still reading the stream's headers.
     */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        Optional<Channel> connection =
                ports.stream().flatMap(port -> port.of(call).stream()).findAny();
        if (connection.isEmpty()) return next.startCall(call, headers);
        OpenStream stream = OpenStream.newestOf(connection.get());
        var requests = new StreamListener<>(next.startCall(call, headers), call, stream);
        open.put(stream, requests);
        return requests;
    }

    /** The HTTP/2 streams of all calls at all ports, including calls with a single request. */
    Stream<OpenStream> all() {
        return ports.stream().flatMap(port -> OpenStream.allOf(port).stream());
    }

    /**
     * Refuses a stream's remaining requests, and drops those that are buffered. The service first
     * answers the requests that it has begun, so the client learns every outcome. Does nothing for
     * a call with a single request.
     */
    void refuseRest(OpenStream stream) {
        StreamListener<?> requests = open.get(stream);
        if (requests != null) requests.refuseRest();
    }

    /**
     * If a stream was refused for overload, the bytes of its partly received request; otherwise 0.
     * These bytes still take memory, because gRPC keeps a partial request until the rest arrives.
     */
    long refusedBytes(OpenStream stream) {
        StreamListener<?> requests = open.get(stream);
        return requests != null && requests.meter.isOverloaded() ? requests.meter.held() : 0;
    }

    private final class StreamListener<Q> extends SimpleForwardingServerCallListener<Q> {

        private final ServerCall<Q, ?> call;
        private final OpenStream stream;
        private final CallMeter meter = CallMeter.ofCall();
        private boolean isRefused;

        StreamListener(ServerCall.Listener<Q> listener, ServerCall<Q, ?> call, OpenStream stream) {
            super(listener);
            this.call = call;
            this.stream = stream;
        }

        void refuseRest() {
            if (isRefused) return;
            isRefused = true;
            meter.refuseNow();
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(Q request) {
            if (isRefused) meter.release();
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
