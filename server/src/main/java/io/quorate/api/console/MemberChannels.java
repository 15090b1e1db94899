package io.quorate.api.console;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.core.engine.Members;
import io.quorate.transport.Sockets;
import io.quorate.wire.Address;
import io.quorate.wire.ClusterHeader;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The gRPC channels to the members' client ports. Thread-safe. */
final class MemberChannels {

    /** The limit on open channels: twice the largest possible number of members. */
    private static final int CHANNELS_MAX = 2 * Members.MEMBERS_MAX;

    private final EventLoopGroup loop;
    private final TlsDialler tls;
    private final ClientInterceptor clusterIdHeader;
    private final Map<String, ManagedChannel> channels = new HashMap<>();
    private boolean isClosed;

    MemberChannels(EventLoopGroup loop, TlsDialler tls, long clusterId) {
        this.loop = loop;
        this.tls = tls;
        var headers = new Metadata();
        headers.put(ClusterHeader.KEY, ClusterHeader.text(clusterId));
        this.clusterIdHeader = MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    synchronized ManagedChannel to(String address) {
        if (isClosed) throw new IllegalStateException("the node is stopping");
        if (channels.size() >= CHANNELS_MAX && !channels.containsKey(address)) closeAll();
        return channels.computeIfAbsent(address, this::open);
    }

    private ManagedChannel open(String address) {
        return Sockets.channelTo(loop, Address.parse(address), tls, Optional.empty())
                .intercept(clusterIdHeader)
                .build();
    }

    private void closeAll() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }

    synchronized void close() {
        isClosed = true;
        closeAll();
    }
}
