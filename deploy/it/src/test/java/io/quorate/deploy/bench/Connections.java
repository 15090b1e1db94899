package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.stub.ClientCalls;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Puts that take turns over many connections to one member, each as a call of its own. */
final class Connections implements Target, AutoCloseable {

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final String address;
    private final ByteString value;
    private int next;

    Connections(String address, int valueBytes) {
        this.address = address;
        this.value = ByteString.copyFrom(KvTarget.value(0, valueBytes));
    }

    /** Connects one after the other, because a listener's backlog is short. Not under load. */
    void growTo(int count) {
        while (channels.size() < count) {
            ManagedChannel channel = DirectCalls.connect(loop, address);
            var get =
                    GetRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k"))
                            .setContext(
                                    RequestContext.newBuilder()
                                            .setLevel(ConsistencyLevel.EVENTUAL));
            var _ =
                    ClientCalls.blockingUnaryCall(
                            channel, KvGrpc.getGetMethod(), CallOptions.DEFAULT, get.build());
            channels.add(channel);
        }
    }

    @Override
    public void issue(long n, Completion done) {
        next = (next + 1) % channels.size();
        var put =
                PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(KvTarget.key(n)))
                        .setValue(value);
        DirectCalls.begin(channels.get(next), KvGrpc.getPutMethod(), put.build(), done);
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
