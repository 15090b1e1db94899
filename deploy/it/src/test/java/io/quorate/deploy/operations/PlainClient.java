package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.quorate.client.Tls;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TestCertificates;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.EtcdLock;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyRange;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.UpdateRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A client of generated stubs, which knows neither groups nor leaders. */
final class PlainClient {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final ByteString VALUE = ByteString.copyFromUtf8("7");

    private PlainClient() {}

    static ManagedChannel connect(String address) {
        return Grpc.newChannelBuilder(address, credentials()).build();
    }

    /** Writes a new key in each keyspace and reads it, also by etcd's API and by HTTP. */
    static void check(String address) {
        ManagedChannel channel = connect(address);
        ByteString key = ByteString.copyFromUtf8("plain/" + UUID.randomUUID());
        try {
            for (KeyspaceKind kind : KeyspaceKind.operated()) {
                var kv = KvGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
                var context = RequestContext.newBuilder().setKeyspace(kind.keyspace());
                var update = UpdateRequest.newBuilder().setContext(context).setKey(key);
                switch (kind) {
                    case COUNTER -> kv.update(update.setIncrement(7).build());
                    case SET -> kv.update(update.setAdd(VALUE).build());
                    default ->
                            kv.put(
                                    PutRequest.newBuilder()
                                            .setContext(context)
                                            .setKey(key)
                                            .setValue(VALUE)
                                            .build());
                }
                var get = GetRequest.newBuilder().setContext(context).setKey(key).build();
                assertEquals(VALUE, kv.get(get).getKv().getValue(), kind::keyspace);
            }
            checkEtcd(channel, key.concat(ByteString.copyFromUtf8("/lock")));
            for (KeyspaceKind kind : KeyspaceKind.operated()) {
                String url =
                        "%s/v1/kv/%s/%s".formatted(address, kind.keyspace(), key.toStringUtf8());
                // Each has a new connection, which the balancer may give to a faulty member.
                Eventually.holds(
                        () -> assertEquals(VALUE.toStringUtf8(), curl(url), kind::keyspace));
            }
        } catch (StatusRuntimeException | StatusException | InterruptedException failed) {
            throw new AssertionError("a plain client is not served", failed);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Takes a lock under a lease, deletes its key in bulk, and watches both. */
    private static void checkEtcd(ManagedChannel channel, ByteString name)
            throws StatusException, InterruptedException {
        var leases = LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT);
        long lease =
                leases.leaseGrant(Etcd.LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
        var lock = EtcdLock.LockRequest.newBuilder().setName(name).setLease(lease).build();
        ByteString key =
                LockGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT).lock(lock).getKey();
        var range = Etcd.RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
        long created =
                KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT)
                        .range(range)
                        .getKvs(0)
                        .getModRevision();
        var watch = WatchGrpc.newBlockingV2Stub(channel).withDeadlineAfter(TIMEOUT).watch();
        var create = Etcd.WatchCreateRequest.newBuilder().setKey(key).setStartRevision(created + 1);
        watch.write(Etcd.WatchRequest.newBuilder().setCreateRequest(create).build());
        assertTrue(watch.read().getCreated());
        var keys = KeyRange.newBuilder().setStart(key).setEnd(key.concat(key));
        long deleted =
                KvGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT)
                        .delete(DeleteRequest.newBuilder().setRange(keys).setBulk(true).build())
                        .getHeader()
                        .getRevision();
        assertEquals(
                List.of(deleted),
                watch.read().getEventsList().stream()
                        .map(its -> its.getKv().getModRevision())
                        .toList());
        leases.leaseRevoke(Etcd.LeaseRevokeRequest.newBuilder().setID(lease).build());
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
