package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.client.Tls;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;

import java.time.Duration;
import java.util.UUID;

/** A client of generated stubs, which knows neither groups nor leaders. */
final class PlainClient {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private PlainClient() {}

    /** Writes a new key in each keyspace and reads it, over a new connection. */
    static void check(String address) {
        ManagedChannel channel = Grpc.newChannelBuilder(address, credentials()).build();
        ByteString key = ByteString.copyFromUtf8("plain/" + UUID.randomUUID());
        try {
            for (KeyspaceKind kind : KeyspaceKind.values()) {
                var kv = KvGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
                var context = RequestContext.newBuilder().setKeyspace(kind.keyspace());
                kv.put(
                        PutRequest.newBuilder()
                                .setContext(context)
                                .setKey(key)
                                .setValue(key)
                                .build());
                var get = GetRequest.newBuilder().setContext(context).setKey(key).build();
                assertEquals(key, kv.get(get).getKv().getValue(), kind::keyspace);
            }
        } catch (StatusRuntimeException failed) {
            throw new AssertionError("a plain client is not served", failed);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ChannelCredentials credentials() {
        return TestCertificates.isOn()
                ? Tls.fromDirectory(TestCertificates.get().ofClients()).channelCredentials()
                : InsecureChannelCredentials.create();
    }
}
