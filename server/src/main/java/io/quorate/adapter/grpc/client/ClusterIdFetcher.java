package io.quorate.adapter.grpc.client;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.core.engine.EngineKind;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.StatusRequest;
import io.quorate.v1.StatusResponse;
import io.quorate.wire.Address;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Fetches the id of the cluster at an address. A node that joins a cluster needs its id before it
 * starts.
 */
public final class ClusterIdFetcher {

    /** How long to wait for one address. */
    private static final long RESPONSE_SECONDS_MAX = 5;

    private ClusterIdFetcher() {}

    /**
     * Tries one address after the other. Blocks.
     *
     * @param addresses client addresses of members, {@code host:port}
     * @param engine that of the node that wants to join
     * @throws IOException if none answers, with the reason for each, or the cluster has another
     *     engine
     */
    public static long fetch(List<String> addresses, EngineKind engine) throws IOException {
        var errors = new StringBuilder();
        for (String address : addresses) {
            ManagedChannel channel =
                    NettyChannelBuilder.forTarget(Address.parse(address).target())
                            .usePlaintext()
                            .build();
            try {
                StatusResponse member =
                        ClusterGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(RESPONSE_SECONDS_MAX, TimeUnit.SECONDS)
                                .status(StatusRequest.getDefaultInstance());
                requireEngine(member.getEngine(), engine);
                return member.getHeader().getClusterId();
            } catch (StatusRuntimeException refused) {
                Status status = refused.getStatus();
                errors.append(errors.isEmpty() ? "" : "; ").append(address).append(": ");
                errors.append(status.getCode()).append(' ').append(status.getDescription());
            } finally {
                channel.shutdownNow();
            }
        }
        throw new IOException("no member answers (" + errors + ")");
    }

    /** The members would refuse the node, and its new directory would keep the wrong engine. */
    private static void requireEngine(String ofCluster, EngineKind own) throws IOException {
        if (ofCluster.equals(own.word())) return;
        throw new IOException(
                "the cluster runs engine '%s', not '%s': start this node with --engine %s"
                        .formatted(ofCluster, own.word(), ofCluster));
    }
}
