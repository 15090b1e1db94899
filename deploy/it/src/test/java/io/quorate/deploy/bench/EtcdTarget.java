package io.quorate.deploy.bench;

import static io.grpc.protobuf.ProtoUtils.marshaller;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.stub.ClientCalls;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * etcd as a target: one connection to its leader, on one event loop, with everything that makes the
 * Quorate client fast (direct executor, epoll, no retry buffers).
 *
 * <p>It needs no copy of etcd's protocol. On the wire, a {@code PutRequest} is an {@link Any} (key
 * and value in fields 1 and 2), and a {@code RangeRequest} is a {@link StringValue} (the key in
 * field 1). Responses are read as unknown fields.
 */
final class EtcdTarget implements Failover.Writer {

    private static final MethodDescriptor<Any, Empty> PUT =
            method("KV/Put", Any.getDefaultInstance());
    private static final MethodDescriptor<StringValue, Empty> RANGE =
            method("KV/Range", StringValue.getDefaultInstance());
    private static final MethodDescriptor<Empty, Empty> STATUS =
            method("Maintenance/Status", Empty.getDefaultInstance());

    private static final int HEADER = 1;
    private static final int HEADER_MEMBER_ID = 2;
    private static final int RANGE_KVS = 2;
    private static final int KV_VALUE = 5;
    private static final int STATUS_LEADER = 4;

    private static final int VALUES = 64;
    private static final long READ_MILLIS = 2_000;
    private static final long ATTEMPT_MILLIS = 100;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<ManagedChannel> members;
    private int chosen;

    EtcdTarget(List<String> endpoints) {
        members = endpoints.stream().map(this::connect).toList();
    }

    private static <T extends Message> MethodDescriptor<T, Empty> method(String name, T request) {
        return MethodDescriptor.newBuilder(
                        marshaller(request), marshaller(Empty.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name)
                .build();
    }

    private ManagedChannel connect(String endpoint) {
        String[] parts = endpoint.split(":", -1);
        return NettyChannelBuilder.forAddress(
                        new InetSocketAddress(parts[0], Integer.parseInt(parts[1])))
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .eventLoopGroup(loop)
                .channelType(EpollSocketChannel.class)
                .flowControlWindow(4 * 1024 * 1024)
                .build();
    }

    @Override
    public int leaderOfAll() {
        int found = -1;
        try {
            for (int i = 0; i < members.size(); i++) {
                UnknownFieldSet status = call(i, STATUS, Empty.getDefaultInstance(), READ_MILLIS);
                List<Long> self = within(status, HEADER).getField(HEADER_MEMBER_ID).getVarintList();
                if (self.equals(status.getField(STATUS_LEADER).getVarintList())) found = i;
            }
            return found;
        } catch (StatusRuntimeException down) {
            return -1;
        }
    }

    /** From now on requests go to the leader. */
    void followLeader() {
        chosen = leaderOfAll();
        Scenario.check(chosen >= 0, "etcd has no leader");
    }

    /** Tries one member for a tenth of a second. If that fails, the next call tries the next. */
    @Override
    public boolean put(String key, String value) {
        try {
            call(chosen, PUT, putRequest(key, ByteString.copyFromUtf8(value)), ATTEMPT_MILLIS);
            return true;
        } catch (StatusRuntimeException failed) {
            chosen = (chosen + 1) % members.size();
            LockSupport.parkNanos(5_000_000);
            return false;
        }
    }

    ByteString get(String key) {
        UnknownFieldSet range = call(chosen, RANGE, StringValue.of(key), READ_MILLIS);
        return within(range, RANGE_KVS).getField(KV_VALUE).getLengthDelimitedList().getFirst();
    }

    private static Any putRequest(String key, ByteString value) {
        return Any.newBuilder().setTypeUrl(key).setValue(value).build();
    }

    private <T> UnknownFieldSet call(
            int member, MethodDescriptor<T, Empty> method, T request, long timeoutMillis) {
        ManagedChannel channel = members.get(member);
        channel.resetConnectBackoff();
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        return ClientCalls.blockingUnaryCall(channel, method, options, request).getUnknownFields();
    }

    private static UnknownFieldSet within(UnknownFieldSet message, int field) {
        try {
            return UnknownFieldSet.parseFrom(
                    message.getField(field).getLengthDelimitedList().getFirst());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    Target puts(int keys, int valueBytes) {
        var values =
                IntStream.range(0, VALUES)
                        .mapToObj(n -> ByteString.copyFrom(KvTarget.value(n, valueBytes)))
                        .toList();
        return target(PUT, keys, n -> putRequest(KvTarget.key(n), values.get(n % VALUES)));
    }

    Target gets(int keys) {
        return target(RANGE, keys, n -> StringValue.of(KvTarget.key(n)));
    }

    /** All requests are made beforehand. */
    private <T> Target target(MethodDescriptor<T, Empty> method, int keys, IntFunction<T> request) {
        List<T> requests = IntStream.range(0, keys).mapToObj(request).toList();
        return new Target() {
            @Override
            public void issue(long n, Completion done) {
                ClientCall<T, Empty> call =
                        members.get(chosen).newCall(method, CallOptions.DEFAULT);
                call.start(listener(done), new Metadata());
                call.request(1);
                call.sendMessage(requests.get((int) n));
                call.halfClose();
            }

            @Override
            public void execute(Runnable task) {
                loop.execute(task);
            }
        };
    }

    private static ClientCall.Listener<Empty> listener(Target.Completion done) {
        return new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (status.isOk()) done.succeeded();
                else done.failed(status.getCode().name());
            }
        };
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
