package io.quorate.cli.move.source;

import com.google.protobuf.Empty;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.client.Bytes;
import io.quorate.client.HostPort;
import io.quorate.client.KeyValue;
import io.quorate.client.Tls;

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

    /** etcd's key {@code \0}: as a range's start it means the first key, and as its end no end. */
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
    private static final int AUTHENTICATE_NAME = 1;
    private static final int AUTHENTICATE_PASSWORD = 2;
    private static final int AUTHENTICATE_TOKEN = 2;

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** A page of keys (without their revisions), with the cluster's id and latest revision. */
    record Page(long cluster, long latestRevision, List<KeyValue> kvs, boolean more) {}

    private final ManagedChannel channel;
    private final Duration timeout;
    private final Optional<EtcdAccess.User> user;
    private Optional<String> token = Optional.empty();

    EtcdClient(EtcdAccess access, Duration timeout) {
        this.timeout = timeout;
        this.user = access.user();
        HostPort address = access.address();
        ChannelCredentials credentials =
                access.tls()
                        .map(Tls::channelCredentials)
                        .orElseGet(InsecureChannelCredentials::create);
        channel =
                NettyChannelBuilder.forAddress(address.host(), address.port(), credentials)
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

    /** Fetches the cluster's id and latest revision, by reading a key that need not exist. */
    Page now(Bytes key) {
        return readKey(key.isEmpty() ? UNBOUNDED : key);
    }

    @Override
    public Optional<KeyValue> latest(Bytes key) {
        return readKey(key).kvs().stream().findFirst();
    }

    /**
     * The lease's remaining time. etcd rounds it down, so this adds a second: no lease may end
     * early.
     */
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

    /** Calls etcd. If the token has expired, signs in again and retries once. */
    private EtcdMessage call(String name, EtcdMessage request) {
        if (user.isEmpty()) return send(channel, name, request);
        String first = token(Optional.empty());
        try {
            return send(with(first), name, request);
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.UNAUTHENTICATED) throw failed;
            return send(with(token(Optional.of(first))), name, request);
        }
    }

    /** The auth token. Concurrent calls share one sign-in, which costs etcd a password hash. */
    private synchronized String token(Optional<String> refused) {
        if (token.isEmpty() || token.equals(refused)) {
            var request =
                    EtcdMessage.EMPTY
                            .with(AUTHENTICATE_NAME, Bytes.utf8(user.orElseThrow().name()))
                            .with(AUTHENTICATE_PASSWORD, Bytes.utf8(user.orElseThrow().password()));
            Bytes given = send(channel, "Auth/Authenticate", request).bytes(AUTHENTICATE_TOKEN);
            token = Optional.of(given.text().orElse(""));
        }
        return token.orElseThrow();
    }

    private Channel with(String its) {
        var headers = new Metadata();
        headers.put(TOKEN, its);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private EtcdMessage send(Channel over, String name, EtcdMessage request) {
        var anyMessage = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var method =
                MethodDescriptor.newBuilder(anyMessage, anyMessage)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName("etcdserverpb." + name)
                        .build();
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeout);
        var sent = Empty.newBuilder().setUnknownFields(request.fields()).build();
        return new EtcdMessage(
                ClientCalls.blockingUnaryCall(over, method, options, sent).getUnknownFields());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
