package io.quorate.api.forward;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.core.NodeId;
import io.quorate.core.engine.Member;
import io.quorate.peer.GrpcPeers;
import io.quorate.transport.KeepAlive;
import io.quorate.wire.Address;
import io.quorate.wire.ClusterHeader;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The connections on which this node forwards clients' calls to leaders. All groups with the same
 * leader share one connection. It goes to the leader's peer address, where members can always reach
 * each other. Replication messages use a different connection, so that large requests do not delay
 * them. Owned by the event loop.
 */
public final class ForwardingChannels {

    /**
     * How long an unused connection stays open. This is shorter than the leader's idle timeout, so
     * that this node closes first. If the leader closed a connection just as a call was sent, the
     * call's outcome would be unknown.
     */
    private static final long IDLE_SECONDS_MAX = KeepAlive.PEER_IDLE_SECONDS_MAX / 2;

    /**
     * How long the leader may be silent before this node pings it. gRPC allows no shorter time.
     * Without pings, a long call such as a lock request could keep waiting on a machine that has
     * vanished.
     */
    private static final long SILENCE_SECONDS_MAX = 10;

    record Target(NodeId leader, ManagedChannel channel) {}

    private record CachedChannel(String address, Target target) {}

    final EventLoop loop;
    private final long clusterId;
    private final ByteBufAllocator buffers;
    private final TlsDialler tls;
    private final Map<NodeId, CachedChannel> open = new TreeMap<>();

    /** {@code buffers} allocates memory for relaying the leader's responses to clients. */
    public ForwardingChannels(
            EventLoop loop, long clusterId, ByteBufAllocator buffers, TlsDialler tls) {
        this.loop = loop;
        this.clusterId = clusterId;
        this.buffers = buffers;
        this.tls = tls;
    }

    /** The channel to a leader; empty if this node cannot dial it. */
    Optional<Target> to(Member leader) {
        CachedChannel cached = open.get(leader.id());
        if (cached == null || !cached.address().equals(leader.address())) {
            if (!Address.isValid(leader.address())) return Optional.empty();
            if (cached != null) cached.target().channel().shutdown();
            cached = open(leader);
            open.put(leader.id(), cached);
        }
        // Skip gRPC's reconnect backoff. The backoff could be left over from an outage that ended
        // before the target became the leader.
        cached.target().channel().resetConnectBackoff();
        return Optional.of(cached.target());
    }

    /** Whether a member's address is valid. Release 0.1.0 accepted invalid member addresses. */
    public boolean canDial(Member member) {
        CachedChannel cached = open.get(member.id());
        return (cached != null && cached.address().equals(member.address()))
                || Address.isValid(member.address());
    }

    private CachedChannel open(Member to) {
        ManagedChannel channel =
                GrpcPeers.channelTo(loop, tls, to.id(), Address.parse(to.address()))
                        .withOption(ChannelOption.ALLOCATOR, buffers)
                        .idleTimeout(IDLE_SECONDS_MAX, TimeUnit.SECONDS)
                        .keepAliveTime(SILENCE_SECONDS_MAX, TimeUnit.SECONDS)
                        .keepAliveTimeout(SILENCE_SECONDS_MAX, TimeUnit.SECONDS)
                        .build();
        return new CachedChannel(to.address(), new Target(to.id(), channel));
    }

    /** New headers for a call to another member. They hold only the cluster id. */
    Metadata newHeaders() {
        var headers = new Metadata();
        headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        return headers;
    }

    /** A channel to any node, for this node's own requests. Its calls carry the cluster id. */
    public Optional<Channel> channelTo(NodeId node, String address) {
        var naming = MetadataUtils.newAttachHeadersInterceptor(newHeaders());
        Member.Suffrage any = Member.Suffrage.LEARNER;
        return to(new Member(node, address, OptionalLong.empty(), any, any))
                .map(target -> ClientInterceptors.intercept(target.channel(), naming));
    }

    /** Shuts the channels down, and lets the calls in flight finish. */
    public void close() {
        open.values().forEach(cached -> cached.target().channel().shutdown());
        open.clear();
    }
}
