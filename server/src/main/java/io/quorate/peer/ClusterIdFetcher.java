package io.quorate.peer;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.adapter.tls.TlsDialler;
import io.quorate.adapter.tls.TlsMode;
import io.quorate.core.engine.EngineKind;
import io.quorate.transport.Sockets;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.wire.Address;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Asks a member for the cluster's id. A joining node needs that id before it starts. */
public final class ClusterIdFetcher {

    /** How long to wait for one address. */
    private static final long RESPONSE_SECONDS_MAX = 5;

    private ClusterIdFetcher() {}

    /**
     * Tries the addresses in order, and blocks until one responds.
     *
     * @param addresses client addresses of members, {@code host:port}
     * @param engine the consensus engine of the joining node
     * @throws IOException if none responds, with the reason for each, or the cluster has another
     *     engine
     */
    public static long fetch(TlsDialler tls, List<String> addresses, EngineKind engine)
            throws IOException {
        var errors = new LinkedHashMap<String, String>();
        // In TLS mode BOTH, a second attempt uses plain text if the port has no TLS.
        int attempts = tls.mode() == TlsMode.BOTH ? 2 : 1;
        for (String address : addresses) {
            for (int attempt = 0; attempt < attempts; attempt++) {
                try {
                    StatusResponse member = status(tls, Address.parse(address));
                    requireEngine(member.getEngine(), engine);
                    return member.getHeader().getClusterId();
                } catch (StatusRuntimeException refused) {
                    errors.put(address, address + ": " + Sockets.describe(refused.getStatus()));
                }
            }
        }
        throw new IOException("no member answers (" + String.join("; ", errors.values()) + ")");
    }

    private static StatusResponse status(TlsDialler tls, Address address) {
        EventLoopGroup loop = Sockets.newLoop(new DefaultThreadFactory("join", true));
        ManagedChannel channel = Sockets.channelTo(loop, address, tls, Optional.empty()).build();
        try {
            return ClusterGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
            var _ = loop.shutdownGracefully();
        }
    }

    /**
     * Fails if the cluster runs a different consensus engine than this node. Otherwise this node
     * would record the wrong engine in its new data directory, and the members would refuse it.
     */
    private static void requireEngine(String ofCluster, EngineKind own) throws IOException {
        if (ofCluster.equals(own.word())) return;
        throw new IOException(
                "the cluster runs engine '%s', not '%s': start this node with --engine %s"
                        .formatted(ofCluster, own.word(), ofCluster));
    }
}
