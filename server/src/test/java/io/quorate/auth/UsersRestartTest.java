package io.quorate.auth;

import static io.quorate.boot.GrpcCalls.assertDenied;
import static io.quorate.boot.GrpcCalls.detail;
import static io.quorate.boot.GrpcCalls.done;
import static io.quorate.boot.GrpcCalls.get;
import static io.quorate.boot.GrpcCalls.in;
import static io.quorate.boot.GrpcCalls.right;
import static io.quorate.boot.GrpcCalls.signIn;
import static io.quorate.boot.GrpcCalls.with;
import static io.quorate.boot.UserCluster.to;
import static io.quorate.v1.Right.RIGHT_READ;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.quorate.adapter.tls.Await;
import io.quorate.boot.GrpcCalls;
import io.quorate.boot.UserCluster;
import io.quorate.boot.UserCluster.Account;
import io.quorate.boot.exit.StartupException;
import io.quorate.v1.ClusterGrpc;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.GetResponse;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.StatusRequest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Users at members that restart, are cut off, or are removed. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class UsersRestartTest {

    @Test
    void aTokenOutlivesItsIssuerAndALoneMemberGoesOnUntilItsLimit(@TempDir Path directory)
            throws Exception {
        try (var cluster = new UserCluster(directory)) {
            Account app = cluster.add(right(RIGHT_READ));
            cluster.setPassword(app, "secret");
            String token = done(() -> signIn(cluster.anonymous(3), app.name(), "secret"));
            var read =
                    get("carts", "k")
                            .setContext(in("carts").setLevel(ConsistencyLevel.EVENTUAL))
                            .build();
            GrpcCalls.Call<GetResponse> atThird =
                    () -> KvGrpc.newBlockingV2Stub(to("carts", cluster.as(3, token))).get(read);
            cluster.start(3);
            done(atThird);
            done(() -> KvGrpc.newBlockingV2Stub(to("carts", cluster.as(1, token))).get(read));
            cluster.awaitRights();

            cluster.nodes.stop(3);
            cluster.revoke(app, right(RIGHT_READ));
            cluster.nodes.stop(1);
            cluster.nodes.stop(2);
            cluster.start(3);
            done(atThird);

            cluster.start(3, "--rights-stale-max=1s");
            Await.until(
                    "the limit is reached",
                    () -> {
                        try {
                            atThird.make();
                            return false;
                        } catch (StatusException refused) {
                            return detail(refused).getReason() == ErrorReason.NOT_CONFIRMED;
                        }
                    });
            done(() ->
                    ClusterGrpc.newBlockingV2Stub(cluster.as(3, token))
                            .status(StatusRequest.getDefaultInstance()));

            int port = cluster.nodes.config(1).addresses().peerListen().port();
            var refused =
                    assertThrows(
                            StartupException.class,
                            () ->
                                    cluster.nodes.startWithTls(
                                            1, "both", "--peer-listen=0.0.0.0:" + port));
            assertTrue(refused.getMessage().endsWith("--peer-tls only"), refused::getMessage);

            cluster.start(1);
            cluster.start(2);
            cluster.awaitRights();
            assertDenied(atThird);
        }
    }

    @Test
    void aRemovedMemberForwardsNoCall(@TempDir Path directory) throws Exception {
        try (var cluster = new UserCluster(directory)) {
            Account app = cluster.add(right(RIGHT_READ));
            int leader = cluster.leader();
            int leaving = leader % 3 + 1;
            Channel member =
                    cluster.nodes.secure(
                            cluster.nodes.config(leader).addresses().peerListen(),
                            cluster.nodes.ca.node("n" + leaving).keyManagers());
            var kv =
                    KvGrpc.newBlockingV2Stub(
                            with(member, "quorate-caller", app.number() + ",0,127.0.0.1"));
            // Any member serves this level, so the leader may change meanwhile.
            var read = get("", "k").setContext(in("").setLevel(ConsistencyLevel.EVENTUAL)).build();
            done(() -> kv.get(read));

            cluster.nodes.stop(leaving);
            var removal =
                    RemoveMembersRequest.newBuilder().addIds("n" + leaving).setForce(true).build();
            done(() -> ClusterGrpc.newBlockingV2Stub(cluster.root(leader)).removeMembers(removal));

            assertDenied(() -> kv.get(read));
        }
    }
}
