package io.quorate.cli.move.source;

import com.google.protobuf.ByteString;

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
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.quorate.client.Bytes;
import io.quorate.client.HostPort;
import io.quorate.client.KeyValue;
import io.quorate.client.Tls;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.Etcd.AuthenticateRequest;
import io.quorate.etcd.Etcd.LeaseTimeToLiveRequest;
import io.quorate.etcd.Etcd.RangeRequest;
import io.quorate.etcd.Etcd.RangeResponse;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.Mvcc;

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

    /** etcd's key {@code \0}. As the start or the end of a range, it means "unbounded". */
    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);

    private static final Metadata.Key<String> TOKEN =
            Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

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

    /** Reads the first {@code keys} keys of a range. An empty start or end means no bound. */
    RangeResponse range(Bytes start, Bytes end, int keys, long revision) {
        var range = RangeRequest.newBuilder().setKey(bound(start)).setRangeEnd(bound(end));
        return call(KVGrpc.getRangeMethod(), range.setLimit(keys).setRevision(revision).build());
    }

    /** Reads a key without its value. The header has the cluster's id and latest revision. */
    RangeResponse readKey(Bytes key) {
        var request = RangeRequest.newBuilder().setKey(bound(key)).setKeysOnly(true);
        return call(KVGrpc.getRangeMethod(), request.build());
    }

    /** Reads a key with its value at a revision. */
    Optional<KeyValue> get(Bytes key, long revision) {
        var request = RangeRequest.newBuilder().setKey(bound(key)).setRevision(revision);
        return kvs(call(KVGrpc.getRangeMethod(), request.build())).stream().findFirst();
    }

    private static ByteString bound(Bytes key) {
        return key.isEmpty() ? UNBOUNDED : ByteString.copyFrom(key.toArray());
    }

    /** The keys of a response with their values, leases and revisions. */
    static List<KeyValue> kvs(RangeResponse response) {
        return response.getKvsList().stream().map(EtcdClient::keyValue).toList();
    }

    static KeyValue keyValue(Mvcc.KeyValue kv) {
        return new KeyValue(
                Bytes.wrap(kv.getKey().toByteArray()),
                Bytes.wrap(kv.getValue().toByteArray()),
                kv.getCreateRevision(),
                kv.getModRevision(),
                kv.getVersion(),
                kv.getLease());
    }

    @Override
    public Optional<KeyValue> latest(Bytes key) {
        return kvs(readKey(key)).stream().findFirst();
    }

    /**
     * Adds a second to the TTL that etcd reports. etcd rounds the TTL down, and an imported key
     * must not expire early.
     */
    @Override
    public Optional<KeyTtl> ofLease(long lease) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        long seconds = call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getTTL();
        if (seconds < 0) return Optional.empty();
        return Optional.of(
                new KeyTtl.Left(TimeUnit.SECONDS.toMillis(seconds + 1), Long.toString(lease)));
    }

    /** The ids of all leases, also of those without keys. */
    List<Long> leases() {
        var all = call(LeaseGrpc.getLeaseLeasesMethod(), Etcd.Empty.getDefaultInstance());
        return all.getLeasesList().stream().map(Etcd.LeaseStatus::getID).toList();
    }

    /** The time that a lease was granted for; zero if the lease has ended. */
    Duration grantedTtl(long lease) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return Duration.ofSeconds(
                call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getGrantedTTL());
    }

    /** Watches all keys from a revision on, with the cached auth token if there is one. */
    SourceWatch watch(long revision) {
        Channel over = user.isEmpty() ? channel : withToken(token(Optional.empty()));
        var create =
                Etcd.WatchCreateRequest.newBuilder()
                        .setKey(UNBOUNDED)
                        .setRangeEnd(UNBOUNDED)
                        .setStartRevision(revision)
                        .setFragment(true);
        return SourceWatch.start(over, create.build());
    }

    /**
     * Makes the next call open a new connection, because a proxy may have dropped the current
     * connection without notice.
     */
    void reconnect() {
        channel.enterIdle();
    }

    /** Calls etcd. If the auth token has expired, signs in again and retries once. */
    private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        if (user.isEmpty()) return send(channel, method, request);
        String first = token(Optional.empty());
        try {
            return send(withToken(first), method, request);
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.UNAUTHENTICATED) throw failed;
            return send(withToken(token(Optional.of(first))), method, request);
        }
    }

    /**
     * Returns the cached auth token, and signs in first if there is no usable token. Concurrent
     * calls share one sign-in, because etcd's password hashing is slow.
     *
     * @param refused a token that etcd has just rejected, and that must not be reused
     */
    private synchronized String token(Optional<String> refused) {
        if (token.isEmpty() || token.equals(refused)) {
            var request = AuthenticateRequest.newBuilder().setName(user.orElseThrow().name());
            request.setPassword(user.orElseThrow().password());
            var response = send(channel, AuthGrpc.getAuthenticateMethod(), request.build());
            token = Optional.of(response.getToken());
        }
        return token.orElseThrow();
    }

    private Channel withToken(String secret) {
        var headers = new Metadata();
        headers.put(TOKEN, secret);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private <Q, A> A send(Channel over, MethodDescriptor<Q, A> method, Q request) {
        var options = CallOptions.DEFAULT.withDeadlineAfter(timeout);
        return ClientCalls.blockingUnaryCall(over, method, options, request);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
