package io.quorate.deploy.bench;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.stub.ClientCalls;
import io.quorate.cli.bench.KvTarget;
import io.quorate.cli.bench.Target;
import io.quorate.deploy.harness.Polling;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.MaintenanceGrpc;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * etcd's API as a target, with one connection to each member, on one event loop. The loads of this
 * class call only the leader, and those of {@link EtcdWorkloads} call all members.
 */
final class EtcdTarget implements Failover.Writer {

    private static final int VALUES = 64;
    private static final int PAGE_KEYS = 500;
    private static final int SHRINK_LEASES = 3;
    private static final long READ_MILLIS = 2_000;
    private static final long ATTEMPT_MILLIS = 100;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<ManagedChannel> members;
    private int chosen;
    private int rotation;
    private int shrinkSteps;

    EtcdTarget(List<String> endpoints) {
        members = endpoints.stream().map(endpoint -> DirectCalls.connect(loop, endpoint)).toList();
    }

    @Override
    public int leaderOfAll() {
        int found = -1;
        try {
            for (int i = 0; i < members.size(); i++) {
                var status =
                        call(
                                i,
                                MaintenanceGrpc.getStatusMethod(),
                                Etcd.Empty.getDefaultInstance(),
                                READ_MILLIS);
                if (status.getHeader().getMemberId() == status.getLeader()) found = i;
            }
            return found;
        } catch (StatusRuntimeException down) {
            return -1;
        }
    }

    /** From now on requests go to the leader. */
    void followLeader() {
        Polling.await(
                "all members answer, and one leads",
                () -> {
                    chosen = leaderOfAll();
                    return chosen >= 0;
                });
    }

    /** Tries one member for a tenth of a second. If that fails, the next call tries the next. */
    @Override
    public boolean put(String key, String value) {
        try {
            call(
                    chosen,
                    KVGrpc.getPutMethod(),
                    putRequest(key, ByteString.copyFromUtf8(value)),
                    ATTEMPT_MILLIS);
            return true;
        } catch (StatusRuntimeException failed) {
            chosen = (chosen + 1) % members.size();
            LockSupport.parkNanos(5_000_000);
            return false;
        }
    }

    ByteString get(String key) {
        return call(chosen, KVGrpc.getRangeMethod(), range(key).build(), READ_MILLIS)
                .getKvs(0)
                .getValue();
    }

    static Etcd.RangeRequest.Builder range(String key) {
        return Etcd.RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    static Etcd.PutRequest putRequest(String key, ByteString value) {
        return Etcd.PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .build();
    }

    private <T, A> A call(
            int member, MethodDescriptor<T, A> method, T request, long timeoutMillis) {
        ManagedChannel channel = members.get(member);
        channel.resetConnectBackoff();
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
    }

    /** The members in turn, as etcd's clients call them. Only for the event loop. */
    ManagedChannel nextMember() {
        rotation = (rotation + 1) % members.size();
        return members.get(rotation);
    }

    /** Random values of one size, by the number of their key. */
    static IntFunction<ByteString> values(int valueBytes) {
        var values =
                IntStream.range(0, VALUES)
                        .mapToObj(n -> ByteString.copyFrom(KvTarget.value(n, valueBytes)))
                        .toList();
        return n -> values.get(n % VALUES);
    }

    Target puts(int valueBytes) {
        IntFunction<ByteString> values = values(valueBytes);
        return target(KVGrpc.getPutMethod(), n -> putRequest(KvTarget.key(n), values.apply(n)));
    }

    /**
     * etcd 3.4 copies its read buffer for each read. Puts enlarge that buffer, and only commits
     * without puts drop it. So reads after a load of puts would stay two to three times slower. The
     * first calls of this method make such commits, if each has a turn of its own.
     */
    void shrinkReadBuffer() {
        if (shrinkSteps == 2 * SHRINK_LEASES) return;
        int lease = shrinkSteps % SHRINK_LEASES + 1;
        if (shrinkSteps++ < SHRINK_LEASES) {
            var grant = Etcd.LeaseGrantRequest.newBuilder().setID(lease).setTTL(3_600).build();
            call(chosen, LeaseGrpc.getLeaseGrantMethod(), grant, READ_MILLIS);
        } else {
            var revoke = Etcd.LeaseRevokeRequest.newBuilder().setID(lease).build();
            call(chosen, LeaseGrpc.getLeaseRevokeMethod(), revoke, READ_MILLIS);
        }
    }

    /** Lets {@link #shrinkReadBuffer} begin again, because a load has enlarged the buffer. */
    void noteWrites() {
        if (shrinkSteps == 2 * SHRINK_LEASES) shrinkSteps = 0;
    }

    Target gets(boolean isSerializable) {
        return target(
                KVGrpc.getRangeMethod(),
                n -> range(KvTarget.key(n)).setSerializable(isSerializable).build());
    }

    /**
     * The first 500 of all keys, with their count. Each has another end, so that no cache knows the
     * count.
     */
    Target firstPages() {
        return target(
                KVGrpc.getRangeMethod(),
                n ->
                        range(KvTarget.key(0))
                                .setRangeEnd(ByteString.copyFromUtf8("~" + n))
                                .setLimit(PAGE_KEYS)
                                .build());
    }

    /** Lists the first keys again and again, a page for each request, as Kubernetes does. */
    Target allPages(int keys) {
        var first = new AtomicInteger();
        return target(
                KVGrpc.getRangeMethod(),
                _ ->
                        range(
                                        KvTarget.key(
                                                first.getAndUpdate(at ->
                                                        at + PAGE_KEYS < keys
                                                                ? at + PAGE_KEYS
                                                                : 0)))
                                .setRangeEnd(ByteString.copyFromUtf8(KvTarget.key(keys)))
                                .setLimit(PAGE_KEYS)
                                .build());
    }

    private <T, A> Target target(MethodDescriptor<T, A> method, IntFunction<T> request) {
        return onLoop((done, n) ->
                DirectCalls.begin(members.get(chosen), method, request.apply(n), done));
    }

    /** A target that issues each request, by its number, on the event loop. */
    Target onLoop(ObjIntConsumer<Target.Completion> issue) {
        return new Target() {
            @Override
            public void issue(long n, Completion done) {
                issue.accept(done, (int) n);
            }

            @Override
            public void execute(Runnable task) {
                loop.execute(task);
            }
        };
    }

    void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void close() {
        members.forEach(ManagedChannel::shutdownNow);
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
