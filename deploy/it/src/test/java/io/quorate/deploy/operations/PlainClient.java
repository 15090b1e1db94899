package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.client.Tls;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A client of generated stubs, which knows neither groups nor leaders. */
final class PlainClient {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private PlainClient() {}

    /** Writes a new key in each keyspace and reads it, also by etcd's API and by HTTP. */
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
            var etcd = KVGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
            long revision =
                    etcd.put(Etcd.PutRequest.newBuilder().setKey(key).build())
                            .getHeader()
                            .getRevision();
            var range = Etcd.RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
            assertEquals(revision, etcd.range(range).getKvs(0).getModRevision());
            for (KeyspaceKind kind : KeyspaceKind.values()) {
                String url =
                        "%s/v1/kv/%s/%s".formatted(address, kind.keyspace(), key.toStringUtf8());
                // Each has a new connection, which the balancer may give to a faulty member.
                Eventually.holds(() -> assertEquals(key.toStringUtf8(), curl(url), kind::keyspace));
            }
        } catch (StatusRuntimeException failed) {
            throw new AssertionError("a plain client is not served", failed);
        } finally {
            channel.shutdownNow();
        }
    }

    private static String curl(String url) {
        var command =
                new ArrayList<>(
                        List.of(
                                "curl",
                                "-sS",
                                "--fail-with-body",
                                "--noproxy",
                                "*",
                                "--max-time",
                                "" + TIMEOUT.toSeconds()));
        if (TestCertificates.isOn()) {
            Path files = TestCertificates.get().ofClients();
            command.addAll(
                    List.of(
                            "--cacert",
                            files + "/ca.crt",
                            "--cert",
                            files + "/tls.crt",
                            "--key",
                            files + "/tls.key"));
        }
        command.add((TestCertificates.isOn() ? "https://" : "http://") + url);
        return SystemCommands.run(command);
    }

    private static ChannelCredentials credentials() {
        return TestCertificates.isOn()
                ? Tls.fromDirectory(TestCertificates.get().ofClients()).channelCredentials()
                : InsecureChannelCredentials.create();
    }
}
