package io.quorate.deploy.overload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.quorate.client.Bytes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PipelineRequest;
import io.quorate.v1.PipelineResponse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The memory of a real process, while a client reads none of a pipeline's responses. */
class UnreadPipelineIT {

    private static final Bytes KEY = Bytes.utf8("pipelined");

    /** It asks for as much as it is let, takes none of it, and others do not notice. */
    @Test
    @Timeout(300)
    void aClientThatNeverReadsHoldsUpNobodyAndFillsNoMemory() {
        try (var cluster = LocalCluster.started("pipeline-deaf", 1);
                var client = LongTimeoutClient.of(cluster.endpoints())) {
            KvdNode node = cluster.node("n1");
            client.put(KEY, Bytes.wrap(new byte[1 << 20]));
            long before = node.residentBytes();
            ManagedChannel channel =
                    NettyChannelBuilder.forTarget(node.clientAddress()).usePlaintext().build();
            try {
                for (int i = 0; i < 8; i++) fillDeaf(channel);
                for (int i = 0; i < 1_000; i++) {
                    Bytes other = Bytes.utf8("other/" + i);
                    client.put(other, other);
                    assertEquals(other, client.get(other).kv().orElseThrow().value());
                }
                long grown = node.residentBytes() - before;
                assertTrue(grown < 400L << 20, grown + " bytes more");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Sends batches of gets of a large value until the server reads no more. */
    private static void fillDeaf(ManagedChannel channel) {
        var get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("pipelined"));
        var batch = PipelineRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            batch.addOperations(PipelineOperation.newBuilder().setGet(get));
        }
        ClientCall<PipelineRequest, PipelineResponse> call =
                channel.newCall(KvGrpc.getPipelineMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        for (int i = 0; i < 20; i++) call.sendMessage(batch.build());
    }
}
