package io.quorate.adapter.grpc.client;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.grpc.transport.Sockets;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.core.directory.KeyspaceLocation;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.wire.Address;
import io.quorate.wire.ClusterHeader;
import io.quorate.wire.GroupHeader;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

    /** More than the addresses of a cluster's members. */
    private static final int CHANNELS_MAX = 32;

    /** Less than the time between two polls, so that a member that hangs delays nothing. */
    private static final long STATUS_MILLIS_MAX = 800;

    /** More than a page of a range or a value, which have about 1 MiB each. */
    private static final int MESSAGE_BYTES_MAX = 8 << 20;

    private final EventLoopGroup loop;
    private final TlsDialler tls;
    private final Supplier<String> self;
    private final Function<String, Optional<KeyspaceLocation>> locationOf;
    private final ClientInterceptor clusterIdHeader;
    private final Map<String, ManagedChannel> channels = new HashMap<>();
    private boolean isClosed;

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
            Supplier<String> self,
            Function<String, Optional<KeyspaceLocation>> locationOf) {
        this.loop = loop;
        this.tls = tls;
        this.self = self;
        this.locationOf = locationOf;
        var headers = new Metadata();
        headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        this.clusterIdHeader = MetadataUtils.newAttachHeadersInterceptor(headers);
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

    /** A member's description of another member or of itself. */
    public record Peer(String id, String clientAddress, String standing, boolean isConnected) {}

    /** The status of this node. */
    public CompletionStage<Member> status() {
        return status(self.get());
    }

    /** The status of the member at an address. */
    public CompletionStage<Member> status(String address) {
        if (!Address.isFit(address)) {
            var nobody = new IllegalArgumentException("nobody can dial " + address);
            return CompletableFuture.failedStage(new CallFailedException(nobody));
        }
        var observer = new UnaryResponseObserver<>(InternalClient::member);
        ManagedChannel member = channel(address);
        // By itself gRPC waits up to two minutes before it tries a member again that was down.
        member.resetConnectBackoff();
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
                of.getConnected());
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
        return ClientInterceptors.intercept(
                member, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The channel to this node. */
    ManagedChannel channel() {
        return channel(self.get());
    }

    /** The channel to the member at an address. */
    synchronized ManagedChannel channel(String address) {
        if (isClosed) throw new IllegalStateException("the node is stopping");
        if (channels.size() >= CHANNELS_MAX && !channels.containsKey(address)) closeAll();
        return channels.computeIfAbsent(address, this::open);
    }

    private ManagedChannel open(String address) {
        return Sockets.channelTo(loop, Address.parse(address), tls, Optional.empty())
                .intercept(clusterIdHeader)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .build();
    }

    private void closeAll() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        closeAll();
    }
}
