package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.RequiredTools;
import io.quorate.deploy.harness.SystemCommands;
import io.quorate.deploy.harness.TwoSites;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.v1.WatchResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** The primary site stops with its standby, and each way out that the manual names works. */
@Timeout(300)
@EmbeddedNodes
class StandbyTimeoutIT {
    private static final Duration DEADLINE = Duration.ofMinutes(1);

    private TwoSites sites;
    private LocalCluster cluster;
    private KvdNode primary;
    private ManagedChannel channel;

    @BeforeEach
    void loseTheStandby() {
        var withTimeout = Map.of("KVD_STANDBY_TIMEOUT", "5s");
        sites =
                new TwoSites(
                        "standby-timeout", List.of(NodeEnvironment.onLoopback().with(withTimeout)));
        cluster = sites.cluster();
        primary = sites.east().getFirst();
        channel =
                Grpc.newChannelBuilder(primary.clientAddress(), InsecureChannelCredentials.create())
                        .build();
        cluster.kvctl(0, "keyspace", "create", "orders", "--group", "new");
        sites.addStandbys(List.of(NodeEnvironment.onLoopback()));
        String check = cluster.kvctl(1, "member", "can-stop", "w1").text();
        assertTrue(check.contains("would stop by the standby timeout"), check);

        sites.west().getFirst().kill();

        primary.await(DEADLINE, "has stopped", () -> !primary.isReady());
        assertRefused("put", "key", "value", "--timeout=1s");
    }

    private void assertRefused(String... command) {
        Eventually.refused(
                        "within the standby timeout",
                        () -> InProcessKvctl.kvctl(cluster.endpoints(), command))
                .expect(3);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        sites.close();
    }

    @Test
    void itGoesOnOnceTheStandbyIsRemoved() {
        awaitGrpcHealth(HealthCheckResponse.ServingStatus.NOT_SERVING);
        assertWatchEnds();

        cluster.changeMembers("member", "remove", "w1");
        assertServes(primary);
        awaitGrpcHealth(HealthCheckResponse.ServingStatus.SERVING);
    }

    /** A load balancer must avoid a stopped site, although that keeps its leader. */
    private void awaitGrpcHealth(HealthCheckResponse.ServingStatus expected) {
        var health = HealthGrpc.newBlockingStub(channel);
        primary.await(
                DEADLINE,
                "is " + expected,
                () ->
                        health.check(HealthCheckRequest.getDefaultInstance()).getStatus()
                                == expected);
    }

    /** It would look idle, while a promoted site changes its keys. */
    private void assertWatchEnds() {
        var request = WatchRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
        Iterator<WatchResponse> watch =
                WatchGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE).watch(request);
        var ended =
                assertThrows(StatusRuntimeException.class, () -> watch.forEachRemaining(_ -> {}));
        assertEquals(Status.Code.UNAVAILABLE, ended.getStatus().getCode(), ended::toString);
    }

    @Test
    void itGoesOnAfterARestartWithoutTheTimeout() {
        assertRefused("standby", "switchover", "east", "--timeout=1s");
        // etcdctl gives up after 5 s, and the API would wait longer for an election.
        String etcdctl = RequiredTools.find("etcdctl", "etcd-client").toString();
        String put =
                SystemCommands.fails(
                        List.of(
                                etcdctl,
                                "--endpoints=" + primary.clientAddress(),
                                "put",
                                "key",
                                "value"));
        assertTrue(put.contains("Error: etcdserver: no leader"), put);

        primary.terminate();
        cluster.start(primary, "--standby-timeout=off");

        assertServes(primary);
    }

    @Test
    void aStandbyGoesOnAsTheSoleSurvivor() {
        primary.kill();
        KvdNode standby = sites.west().getFirst();
        standby.awaitEnd();
        cluster.rejoin(standby, "--sole-survivor");
        assertEquals(0, standby.awaitEnd(), standby::log);
        cluster.rejoin(standby);

        assertServes(standby);
    }

    private void assertServes(KvdNode node) {
        node.awaitReady();
        for (String keyspace : List.of("default", "orders"))
            cluster.kvctl(0, "put", "key", "value", "--keyspace", keyspace);
    }
}
