package io.quorate.api.etcd;

import static io.quorate.boot.GrpcCalls.bytes;
import static io.quorate.boot.GrpcCalls.emptyRequest;
import static io.quorate.boot.GrpcCalls.onKey;
import static io.quorate.boot.GrpcCalls.right;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.UserCluster;
import io.quorate.boot.UserCluster.Account;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.v1.Right;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** etcd's API at a follower of a cluster with TLS and users. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class EtcdRightsTest {

    private static final String NO_USER = "INVALID_ARGUMENT: etcdserver: user name is empty";
    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";

    private static UserCluster cluster;
    private static int follower;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new UserCluster(directory);
        follower = cluster.follower();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Channel as(Account account) {
        return GrpcCalls.with(cluster.anonymous(follower), "token", account.key());
    }

    /** Sets each plain field, so that the request is valid. */
    private static Message filled(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated() || field.getName().equals("range_end")) continue;
            switch (field.getJavaType()) {
                case BYTE_STRING -> message.setField(field, bytes("k"));
                case STRING -> message.setField(field, "name");
                case LONG -> message.setField(field, 1L);
                case MESSAGE -> message.setField(field, filled(message.newBuilderForField(field)));
                default -> {}
            }
        }
        return message.build();
    }

    private static String refusal(Channel channel, MethodDescriptor<?, ?> method)
            throws InterruptedException {
        Message request = filled(emptyRequest(method).toBuilder());
        if (request instanceof Etcd.TxnRequest txn)
            request =
                    txn.toBuilder()
                            .addCompare(Etcd.Compare.newBuilder().setKey(bytes("k")))
                            .build();
        var options = CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1));
        try {
            return "served: " + GrpcCalls.send(channel, method, request, options).read();
        } catch (StatusException refused) {
            return refused.getMessage();
        }
    }

    @Test
    void anonymousLearnsOnlyWhereTheMembersAre() throws Exception {
        for (var service :
                List.of(
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                String refusal = refusal(cluster.anonymous(follower), method);
                if (method.equals(ClusterGrpc.getMemberListMethod())) {
                    assertTrue(
                            refusal.contains("clientURLs: \"https://")
                                    && !refusal.contains("peerURLs"),
                            refusal);
                    continue;
                }
                assertTrue(
                        refusal.equals(NO_USER)
                                || refusal.startsWith("UNIMPLEMENTED")
                                || refusal.endsWith("invalid user ID or password"),
                        method.getFullMethodName() + ": " + refusal);
            }
        }
    }

    @Test
    void aUserWithoutRightsGetsNoKeysAndChangesNothing() throws Exception {
        Channel stranger = as(cluster.add());
        for (var service :
                List.of(
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods())
                assertEquals(DENIED, refusal(stranger, method), method.getFullMethodName());
        }
        assertEquals(DENIED, refusal(stranger, MaintenanceGrpc.getHashKVMethod()));
        assertEquals(DENIED, refusal(stranger, AuthGrpc.getUserAddMethod()));
        assertEquals(
                "UNAUTHENTICATED: etcdserver: invalid auth token",
                refusal(
                        GrpcCalls.with(cluster.anonymous(follower), "token", "wrong"),
                        KVGrpc.getRangeMethod()));
    }

    @Test
    void aSerializableTransactionNeedsTheRightToReadBothBranches() throws Exception {
        var kv = KVGrpc.newBlockingV2Stub(as(cluster.add(onKey(Right.RIGHT_READ, "default", "a"))));
        var range = Etcd.RangeRequest.newBuilder().setKey(bytes("a")).setSerializable(true);
        var txn = Etcd.TxnRequest.newBuilder();
        txn.addSuccessBuilder().setRequestRange(range);
        assertTrue(kv.txn(txn.build()).getSucceeded());

        txn.addFailureBuilder().setRequestRange(range.setKey(bytes("b")));
        assertEquals(
                DENIED,
                assertThrows(StatusException.class, () -> kv.txn(txn.build())).getMessage());
    }

    @Test
    void aWriterLearnsNoValueAndNoKeysOfALease() throws Exception {
        Channel writer =
                as(cluster.add(onKey(Right.RIGHT_WRITE, "default", "k"), right(Right.RIGHT_LEASE)));
        var kv = KVGrpc.newBlockingV2Stub(writer);
        var leases = LeaseGrpc.newBlockingV2Stub(writer);
        long lease =
                leases.leaseGrant(Etcd.LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
        var put = Etcd.PutRequest.newBuilder().setKey(bytes("k")).setLease(lease);
        kv.put(put.build());

        assertEquals(
                DENIED,
                assertThrows(StatusException.class, () -> kv.put(put.setPrevKv(true).build()))
                        .getMessage());
        assertEquals(
                DENIED,
                assertThrows(
                                StatusException.class,
                                () ->
                                        leases.leaseTimeToLive(
                                                Etcd.LeaseTimeToLiveRequest.newBuilder()
                                                        .setID(lease)
                                                        .setKeys(true)
                                                        .build()))
                        .getMessage());
    }

    @Test
    void theKeysOfALeaseNeedTheRightToReadEachAndNotThoseBetween() throws Exception {
        var readLast = onKey(Right.RIGHT_READ, "default", "z");
        Account account =
                cluster.add(
                        onKey(Right.RIGHT_WRITE, "default", "a"),
                        onKey(Right.RIGHT_WRITE, "default", "z"),
                        onKey(Right.RIGHT_READ, "default", "a"),
                        right(Right.RIGHT_LEASE));
        var leases = LeaseGrpc.newBlockingV2Stub(as(account));
        long lease =
                leases.leaseGrant(Etcd.LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
        List<ByteString> keys = List.of(bytes("a"), bytes("z"));
        for (ByteString key : keys)
            KVGrpc.newBlockingV2Stub(as(account))
                    .put(Etcd.PutRequest.newBuilder().setKey(key).setLease(lease).build());
        var query = Etcd.LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build();

        assertEquals(
                DENIED,
                assertThrows(StatusException.class, () -> leases.leaseTimeToLive(query))
                        .getMessage());
        cluster.grant(account, readLast);
        assertEquals(keys, leases.leaseTimeToLive(query).getKeysList());
    }

    @Test
    void aWatchNeedsItsWholeRangeAndEndsWithItsRight() throws Exception {
        var read = onKey(Right.RIGHT_READ, "default", "w");
        Account reader = cluster.add(read);
        cluster.awaitRights();
        var stream = WatchGrpc.newBlockingV2Stub(as(reader)).watch();
        var create = Etcd.WatchCreateRequest.newBuilder().setKey(bytes("w"));
        String denied = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

        stream.write(Etcd.WatchRequest.newBuilder().setCreateRequest(create).build());
        assertFalse(stream.read().getCanceled());
        stream.write(
                Etcd.WatchRequest.newBuilder()
                        .setCreateRequest(create.setRangeEnd(bytes("\0")))
                        .build());
        assertEquals(denied, stream.read().getCancelReason());
        cluster.revoke(reader, read);
        assertEquals(denied, stream.read().getCancelReason());
        stream.cancel("the test is over", null);
    }
}
