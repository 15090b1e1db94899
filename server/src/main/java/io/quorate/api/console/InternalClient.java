package io.quorate.api.console;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.call.CallFailedException;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.transport.RemoteEnd;
import io.quorate.v1.AuthGrpc;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.SignInResponse;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.wire.Address;
import io.quorate.wire.AuthorizationHeader;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.MemberHeader;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Calls members through the public API, so the console shows what clients see. Any thread may use
 * it. Responses arrive on its event loop.
 */
public final class InternalClient implements AutoCloseable {

    /** Less than the time between two polls, so that a member that hangs delays nothing. */
    private static final long STATUS_MILLIS_MAX = 800;

    /** Many passwords may wait for their slow hash. */
    private static final long SIGN_IN_SECONDS_MAX = 9;

    private final MemberChannels channels;
    private final BrowserHeader browserHeader;
    private final Supplier<String> self;
    private final Function<String, Optional<KeyspaceLocation>> locationOf;

    /** The headers that say for whom it calls; empty while users are off. */
    private final Optional<Metadata> visitor;

    /**
     * @param loop an event loop of its own, so that it takes no time from the replica
     * @param clusterId the cluster to ask, even if another one answers at a member's address
     * @param self this node's client address, once it has one
     * @param locationOf where a keyspace lives, unless that is group 1
     */
    public InternalClient(
            EventLoopGroup loop,
            TlsDialler tls,
            long clusterId,
            BrowserHeader browserHeader,
            Supplier<String> self,
            Function<String, Optional<KeyspaceLocation>> locationOf) {
        this.channels = new MemberChannels(loop, tls, clusterId);
        this.browserHeader = browserHeader;
        this.self = self;
        this.locationOf = locationOf;
        this.visitor = Optional.empty();
    }

    private InternalClient(InternalClient node, Metadata visitor) {
        this.channels = node.channels;
        this.browserHeader = node.browserHeader;
        this.self = node.self;
        this.locationOf = node.locationOf;
        this.visitor = Optional.of(visitor);
    }

    /**
     * A client on the same connections that calls for a browser. A secret counts before the node's
     * certificate. All calls go to this node, which forwards those for other members, so the secret
     * never leaves this machine.
     *
     * @param secret a token or an API key; empty only to sign in
     */
    public InternalClient onBehalfOf(InetAddress browser, Optional<String> secret) {
        var headers = new Metadata();
        browserHeader.addTo(
                headers, RemoteEnd.plain(new InetSocketAddress(browser, 0)).ipAddress());
        headers.put(AuthorizationHeader.KEY, AuthorizationHeader.text(secret.orElse("")));
        return new InternalClient(this, headers);
    }

    /** A token for a password. */
    public CompletionStage<String> signIn(String user, String password) {
        var observer = new UnaryResponseObserver<>(SignInResponse::getToken);
        AuthGrpc.newStub(channel())
                .withDeadlineAfter(SIGN_IN_SECONDS_MAX, TimeUnit.SECONDS)
                .signIn(
                        SignInRequest.newBuilder().setUser(user).setPassword(password).build(),
                        observer);
        return observer.stage();
    }

    /** A member's description of its own state. */
    public record Member(
            String id,
            String role,
            String leader,
            long term,
            long revision,
            long commitIndex,
            long appliedIndex,
            long lastIndex,
            long firstIndex,
            long journalBytes,
            long storeBytes,
            long journalSyncMicros,
            String digest,
            String version,
            String buildCommit,
            String phase,
            int writeQuorum,
            List<String> problems,
            List<Peer> peers) {}

    /**
     * A member's description of another member or of itself.
     *
     * @param clockMillis how far its clock is ahead; NaN if that is unknown
     */
    public record Peer(
            String id,
            String clientAddress,
            String standing,
            boolean isConnected,
            double clockMillis) {}

    /** The status of this node. */
    public CompletionStage<Member> status() {
        return status(channel());
    }

    /** The status of another member. */
    public CompletionStage<Member> status(Peer member) {
        if (visitor.isPresent()) {
            var headers = new Metadata();
            headers.put(MemberHeader.KEY, member.id());
            return status(withHeaders(channel(), headers));
        }
        String address = member.clientAddress();
        if (!Address.isValid(address)) {
            var nobody = new IllegalArgumentException("nobody can dial " + address);
            return CompletableFuture.failedStage(new CallFailedException(nobody));
        }
        return status(channel(address));
    }

    private static CompletionStage<Member> status(Channel member) {
        var observer = new UnaryResponseObserver<>(InternalClient::member);
        ClusterGrpc.newStub(member)
                .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .status(StatusRequest.getDefaultInstance(), observer);
        return observer.stage();
    }

    private static Member member(StatusResponse status) {
        return new Member(
                status.getHeader().getNode(),
                word(status.getRole().name()),
                status.getLeader(),
                status.getHeader().getTerm(),
                status.getHeader().getRevision(),
                status.getCommitIndex(),
                status.getAppliedIndex(),
                status.getLastIndex(),
                status.getFirstIndex(),
                status.getJournalBytes(),
                status.getStoreBytes(),
                status.getJournalSyncUs(),
                HexFormat.of().formatHex(status.getDigest().toByteArray()),
                status.getVersion(),
                status.getBuildCommit(),
                word(status.getPhase().name().replace("MEMBERSHIP_", "")),
                status.getWriteQuorum(),
                status.getProblemsList(),
                status.getMembersList().stream().map(InternalClient::peer).toList());
    }

    private static Peer peer(io.quorate.v1.Member of) {
        return new Peer(
                of.getId(),
                of.getClientAddress(),
                word(of.getStanding().name().replace("STANDING_", "")),
                of.getConnected(),
                of.hasClock() ? of.getClock().getOffsetMicros() / 1e3 : Double.NaN);
    }

    private static String word(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    boolean isQuorum(String keyspace) {
        return locationOf.apply(keyspace).flatMap(KeyspaceLocation::ring).isPresent();
    }

    /** A channel whose calls are for the group of a keyspace. */
    Channel forKeyspace(String keyspace, Channel member) {
        var headers = new Metadata();
        locationOf
                .apply(keyspace)
                .ifPresent(home -> GroupHeader.addTo(headers, home.group().value()));
        return withHeaders(member, headers);
    }

    private static Channel withHeaders(Channel channel, Metadata headers) {
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The channel to this node. */
    Channel channel() {
        return channel(self.get());
    }

    /**
     * The channel to the member at an address. A visitor's writes reach the leader by this node.
     */
    Channel channel(String address) {
        ManagedChannel channel = channels.to(visitor.isPresent() ? self.get() : address);
        // By itself gRPC waits up to two minutes before it tries a member again that was down.
        channel.resetConnectBackoff();
        return visitor.map(headers -> withHeaders(channel, headers)).orElse(channel);
    }

    @Override
    public void close() {
        channels.close();
    }
}
