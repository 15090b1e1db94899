package io.quorate.adapter.grpc.asking;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.grpc.transport.Sockets;
import io.quorate.core.directory.Home;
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
public final class OwnClient implements AutoCloseable {

    /** More than the addresses of a cluster's members. */
    private static final int CHANNELS_MAX = 32;

    /** Less than the time between two polls, so that a member that hangs delays nothing. */
    private static final long STATUS_MILLIS_MAX = 800;

    /** More than a page of a range or a value, which have about 1 MiB each. */
    private static final int MESSAGE_BYTES_MAX = 8 << 20;

    private final EventLoopGroup loop;
    private final Supplier<String> self;
    private final Function<String, Optional<Home>> homeOf;
    private final ClientInterceptor meantForItsCluster;
    private final Map<String, ManagedChannel> channels = new HashMap<>();
    private boolean isClosed;

    /**
     * @param loop an event loop of its own, so that it takes no time from the replica
     * @param clusterId the cluster to ask, even if another one answers at a member's address
     * @param self this node's client address, once it has one
     * @param homeOf where a keyspace lives, unless that is group 1
     */
    public OwnClient(
            EventLoopGroup loop,
            long clusterId,
            Supplier<String> self,
            Function<String, Optional<Home>> homeOf) {
        this.loop = loop;
        this.self = self;
        this.homeOf = homeOf;
        var headers = new Metadata();
        headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        this.meantForItsCluster = MetadataUtils.newAttachHeadersInterceptor(headers);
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
            return CompletableFuture.failedStage(new NotAnswered(nobody));
        }
        var answer = new OneAnswer<>(OwnClient::member);
        ManagedChannel member = channel(address);
        // By itself gRPC waits up to two minutes before it tries a member again that was down.
        member.resetConnectBackoff();
        ClusterGrpc.newStub(member)
                .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .status(StatusRequest.getDefaultInstance(), answer);
        return answer.stage();
    }

    private static Member member(StatusResponse said) {
        return new Member(
                said.getHeader().getNode(),
                word(said.getRole().name()),
                said.getLeader(),
                said.getHeader().getTerm(),
                said.getHeader().getRevision(),
                said.getCommitIndex(),
                said.getAppliedIndex(),
                said.getLastIndex(),
                said.getFirstIndex(),
                said.getJournalBytes(),
                said.getStoreBytes(),
                said.getJournalSyncUs(),
                HexFormat.of().formatHex(said.getDigest().toByteArray()),
                said.getVersion(),
                word(said.getPhase().name().replace("MEMBERSHIP_", "")),
                said.getWriteQuorum(),
                said.getProblemsList(),
                said.getMembersList().stream().map(OwnClient::peer).toList());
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
        return homeOf.apply(keyspace).flatMap(Home::ring).isPresent();
    }

    /** A channel whose calls are for the group of a keyspace. */
    Channel about(String keyspace, Channel member) {
        var headers = new Metadata();
        homeOf.apply(keyspace).ifPresent(home -> GroupHeader.addTo(headers, home.group().value()));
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
        return NettyChannelBuilder.forTarget(Address.parse(address).target())
                .intercept(meantForItsCluster)
                .eventLoopGroup(loop)
                .channelType(Sockets.client())
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .usePlaintext()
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
