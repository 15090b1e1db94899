package io.quorate.deploy.bench;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.quorate.cli.bench.Target;

import java.net.InetSocketAddress;
import java.util.function.Consumer;

/**
 * Plain gRPC calls with everything that makes the Quorate client fast: a direct executor, epoll,
 * and no retry buffers.
 */
final class DirectCalls {

    private DirectCalls() {}

    static ManagedChannel connect(EventLoopGroup loop, String endpoint) {
        String[] parts = endpoint.split(":", -1);
        return NettyChannelBuilder.forAddress(
                        new InetSocketAddress(parts[0], Integer.parseInt(parts[1])))
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .eventLoopGroup(loop)
                .channelType(EpollSocketChannel.class)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .flowControlWindow(4 * 1024 * 1024)
                .build();
    }

    static <T, A> void begin(
            ManagedChannel channel,
            MethodDescriptor<T, A> method,
            T request,
            Target.Completion done) {
        begin(channel, method, request, done, _ -> done.succeeded());
    }

    /** Gives the response to {@code then}. If the call fails, tells {@code done} instead. */
    static <T, A> void begin(
            ManagedChannel channel,
            MethodDescriptor<T, A> method,
            T request,
            Target.Completion done,
            Consumer<A> then) {
        ClientCall<T, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    private A response;

                    @Override
                    public void onMessage(A message) {
                        response = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) then.accept(response);
                        else done.failed(status.getCode() + ": " + status.getDescription());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
    }
}
