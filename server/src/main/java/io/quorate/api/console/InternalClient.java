package io.quorate.api.console;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.api.LocalClient;
import io.quorate.call.CallFailedException;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.DiagnosticsGrpc;
import io.quorate.v1.MeasureRequest;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.StatusRequest;
import io.quorate.wire.Address;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.KeyspaceHeader;
import io.quorate.wire.MemberHeader;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Makes the web console's API calls. The calls take the same path through this node as a client's
 * calls, so the console shows what clients see. Any thread may use this class. Responses arrive on
 * an event loop that is separate from the replica's.
 */
public final class InternalClient implements AutoCloseable {

    /**
     * The timeout of a status call. It is shorter than the console's poll interval, so that a call
     * to a hung member ends before the next poll.
     */
    private static final long STATUS_MILLIS_MAX = 800;

    /** The timeout of a sign-in. It is long, as many passwords may be queued for slow hashing. */
    private static final long SIGN_IN_MILLIS_MAX = 9_000;

    /** The timeout for reading or writing keys. It is longer than most elections take. */
    private static final long KEYS_MILLIS_MAX = 3_000;

    private final EventLoopGroup loop;
    private final MemberChannels channels;
    private final LocalClient local;
    private final Function<String, Optional<KeyspaceLocation>> locationOf;

    /** The browser's address, used in the audit log and to throttle wrong passwords. */
    private final InetAddress address;

    /** The browser's auth token or API key; empty while authentication is off. */
    private final Optional<String> secret;

    /**
     * Creates the console's client.
     *
     * @param loop an event loop other than the replica's, so that console calls do not slow the
     *     replica
     * @param clusterId this cluster's id, so that a member of another cluster refuses the calls
     * @param locationOf finds a keyspace's group by the keyspace's name; returns empty if the
     *     keyspace has no group of its own
     */
    public InternalClient(
            EventLoopGroup loop,
            TlsDialler tls,
            long clusterId,
            LocalClient local,
            Function<String, Optional<KeyspaceLocation>> locationOf) {
        this.loop = loop;
        this.channels = new MemberChannels(loop, tls, clusterId);
        this.local = local;
        this.locationOf = locationOf;
        this.address = InetAddress.getLoopbackAddress();
        this.secret = Optional.empty();
    }

    private InternalClient(InternalClient node, InetAddress browser, String secret) {
        this.loop = node.loop;
        this.channels = node.channels;
        this.local = node.local;
        this.locationOf = node.locationOf;
        this.address = browser;
        this.secret = Optional.of(secret);
    }

    /**
     * A copy of this client that makes calls with a browser's credential. The credential never
     * leaves this machine: calls to other members go through this node, which forwards them without
     * the credential.
     *
     * @param browser the browser's IP address
     * @param secret the credential, an auth token or API key; empty only for a sign-in
     */
    public InternalClient onBehalfOf(InetAddress browser, Optional<String> secret) {
        return new InternalClient(this, browser, secret.orElse(""));
    }

    /** Signs a user in with a password, and returns the user's auth token. */
    public CompletionStage<String> signIn(String user, String password) {
        var request = SignInRequest.newBuilder().setUser(user).setPassword(password).build();
        return call(
                AuthGrpc.getSignInMethod(),
                new Metadata(),
                request,
                SIGN_IN_MILLIS_MAX,
                responses -> responses.getFirst().getToken());
    }

    /**
     * Makes a call to this node, and decodes all the call's responses into one result. If the call
     * fails or times out, the future fails with a {@link CallFailedException}. The timeout works
     * even if the node's event loop hangs.
     */
    private <Q, A, T> CompletionStage<T> call(
            MethodDescriptor<Q, A> method,
            Metadata headers,
            Q message,
            long timeoutMillis,
            Function<List<A>, T> decode) {
        secret.ifPresent(
                value -> headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(value)));
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        var request =
                new LocalClient.Request<>(
                        method, headers, OptionalLong.of(timeoutNanos), List.of(message));
        Attributes connection =
                Attributes.newBuilder()
                        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(address, 0))
                        .build();
        var responses = new ResponseCollector<>(loop, decode);
        responses.failAfter(timeoutNanos);
        local.loop().execute(() -> local.start(request, connection, responses));
        return responses.stage();
    }

    public CompletionStage<MemberStatus> status() {
        return ask(
                        ClusterGrpc.getStatusMethod(),
                        new Metadata(),
                        StatusRequest.getDefaultInstance())
                .thenApply(MemberStatus::new);
    }

    public CompletionStage<MemberStatus> status(MemberStatus.Peer member) {
        return ask(member, ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .thenApply(MemberStatus::new);
    }

    /**
     * Fetches this node's metrics, including at most {@code samplesMax} of its newest load samples.
     */
    public CompletionStage<MemberMeasurements> measure(int samplesMax) {
        return ask(DiagnosticsGrpc.getMeasureMethod(), new Metadata(), measureRequest(samplesMax))
                .thenApply(MemberMeasurements::new);
    }

    public CompletionStage<MemberMeasurements> measure(MemberStatus.Peer member, int samplesMax) {
        return ask(member, DiagnosticsGrpc.getMeasureMethod(), measureRequest(samplesMax))
                .thenApply(MemberMeasurements::new);
    }

    private static MeasureRequest measureRequest(int samplesMax) {
        return MeasureRequest.newBuilder().setSamplesMax(samplesMax).build();
    }

    private <Q, A> CompletionStage<A> ask(
            MethodDescriptor<Q, A> method, Metadata headers, Q request) {
        return call(method, headers, request, STATUS_MILLIS_MAX, List::getFirst);
    }

    /**
     * Asks another member about itself. While authentication is off, the call goes directly to the
     * member's client port, which works even if the member's peers cannot reach it. While
     * authentication is on, the call goes to this node's dispatcher, which forwards it.
     */
    private <Q, A> CompletionStage<A> ask(
            MemberStatus.Peer member, MethodDescriptor<Q, A> method, Q request) {
        if (secret.isPresent()) {
            var headers = new Metadata();
            headers.put(MemberHeader.KEY, member.id());
            return ask(method, headers, request);
        }
        if (!Address.isValid(member.clientAddress())) {
            var invalidAddress =
                    new IllegalArgumentException("nobody can dial " + member.clientAddress());
            return CompletableFuture.failedStage(new CallFailedException(invalidAddress));
        }
        ManagedChannel channel = channels.to(member.clientAddress());
        // Reconnect now. gRPC's backoff for a member that was down can last two minutes.
        channel.resetConnectBackoff();
        var responses = new ResponseCollector<A, A>(loop, List::getFirst);
        var options =
                CallOptions.DEFAULT.withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(channel.newCall(method, options), request, responses);
        return responses.stage();
    }

    boolean isQuorum(String keyspace) {
        return locationOf.apply(keyspace).flatMap(KeyspaceLocation::ring).isPresent();
    }

    /** Like {@link #call}, for a call to the group that holds a keyspace. */
    <Q, A, T> CompletionStage<T> callIn(
            String keyspace,
            MethodDescriptor<Q, A> method,
            Q message,
            Function<List<A>, T> decode) {
        var headers = new Metadata();
        // Also name the keyspace in a header. With that header, the server gives the same error for
        // a keyspace that is hidden from the user as for one that does not exist.
        if (!keyspace.isEmpty()) headers.put(KeyspaceHeader.KEY, keyspace);
        locationOf
                .apply(keyspace)
                .ifPresent(location -> GroupHeader.addTo(headers, location.group().value()));
        return call(method, headers, message, KEYS_MILLIS_MAX, decode);
    }

    @Override
    public void close() {
        channels.close();
    }
}
