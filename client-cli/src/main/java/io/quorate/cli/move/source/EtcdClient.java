package io.quorate.cli.move.source;

import com.google.protobuf.Empty;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.quorate.client.Bytes;
import io.quorate.client.HostPort;
import io.quorate.client.KeyValue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads from a member of etcd by its v3 API. Thread-safe. Each call may throw a {@link
 * StatusRuntimeException}.
 */
final class EtcdClient implements TtlLookup, AutoCloseable {

    private static final int RESPONSE_BYTES_MAX = 32 << 20;

    /** As a start, the first key of all. As an end, no end. */
    private static final Bytes UNBOUNDED = Bytes.wrap(new byte[1]);

    // The numbers of the fields in etcd's rpc.proto and kv.proto.
    private static final int RANGE_KEY = 1;
    private static final int RANGE_END = 2;
    private static final int RANGE_LIMIT = 3;
    private static final int RANGE_REVISION = 4;
    private static final int RANGE_KEYS_ONLY = 8;
    private static final int RESPONSE_HEADER = 1;
    private static final int RESPONSE_KVS = 2;
    private static final int RESPONSE_MORE = 3;
    private static final int HEADER_CLUSTER = 1;
    private static final int HEADER_REVISION = 3;
    private static final int KV_KEY = 1;
    private static final int KV_VALUE = 5;
    private static final int KV_LEASE = 6;
    private static final int LEASE_ID = 1;
    private static final int LEASE_SECONDS_LEFT = 3;

    /** Keys without their revisions, and the state of the cluster that sent them. */
    record Page(long cluster, long latestRevision, List<KeyValue> kvs, boolean more) {}

    private final ManagedChannel channel;
    private final Duration timeout;

    EtcdClient(HostPort address, Duration timeout) {
        this.timeout = timeout;
        channel =
                NettyChannelBuilder.forAddress(address.host(), address.port())
                        .usePlaintext()
                        .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                        .build();
    }

    /** Reads the beginning of a range. An empty start or end is no bound. */
    Page range(Bytes start, Bytes end, int keys, long revision) {
        return range(
                EtcdMessage.EMPTY
                        .with(RANGE_KEY, start.isEmpty() ? UNBOUNDED : start)
                        .with(RANGE_END, end.isEmpty() ? UNBOUNDED : end)
                        .with(RANGE_LIMIT, keys)
                        .with(RANGE_REVISION, revision));
    }

    /** Asks for the state of the cluster. */
    Page now() {
        return readKey(UNBOUNDED);
    }

    @Override
    public Optional<KeyValue> latest(Bytes key) {
        return readKey(key).kvs().stream().findFirst();
    }

    /** etcd rounds down to seconds. Rounding up keeps the promise that no lease ends early. */
    @Override
    public Optional<KeyTtl> ofLease(long lease) {
        var request = EtcdMessage.EMPTY.with(LEASE_ID, lease);
        long seconds = call("Lease/LeaseTimeToLive", request).number(LEASE_SECONDS_LEFT);
        if (seconds < 0) return Optional.empty();
        return Optional.of(
                new KeyTtl.Left(TimeUnit.SECONDS.toMillis(seconds + 1), Long.toString(lease)));
    }

    private Page readKey(Bytes key) {
        return range(EtcdMessage.EMPTY.with(RANGE_KEY, key).with(RANGE_KEYS_ONLY, 1));
    }

    private Page range(EtcdMessage request) {
        EtcdMessage response = call("KV/Range", request);
        EtcdMessage header = response.message(RESPONSE_HEADER);
        return new Page(
                header.number(HEADER_CLUSTER),
                header.number(HEADER_REVISION),
                response.messages(RESPONSE_KVS).stream().map(EtcdClient::keyValue).toList(),
                response.number(RESPONSE_MORE) != 0);
    }

    private static KeyValue keyValue(EtcdMessage kv) {
        return new KeyValue(kv.bytes(KV_KEY), kv.bytes(KV_VALUE), 0, 0, 0, kv.number(KV_LEASE));
    }

    private EtcdMessage call(String name, EtcdMessage request) {
        var anyMessage = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var method =
                MethodDescriptor.newBuilder(anyMessage, anyMessage)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName("etcdserverpb." + name)
                        .build();
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeout);
        var sent = Empty.newBuilder().setUnknownFields(request.fields()).build();
        return new EtcdMessage(
                ClientCalls.blockingUnaryCall(channel, method, options, sent).getUnknownFields());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
