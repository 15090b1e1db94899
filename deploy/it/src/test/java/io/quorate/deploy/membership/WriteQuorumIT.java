package io.quorate.deploy.membership;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

/** Flexible write quorums, which only Paxos has, on real nodes. */
@Timeout(300)
@EmbeddedNodes
class WriteQuorumIT {

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    @Test
    void twoOfFourVotersGoOnWriting() {
        try (var cluster =
                LocalCluster.startedWithStableLeader("write-quorum", 4, "--engine", "paxos")) {
            assertTrue(cluster.kvctl(0, "status").text().contains(" BALLOT "));
            cluster.kvctl(1, "member", "write-quorum", "4");
            cluster.changeMembers("member", "write-quorum", "2");
            for (KvdNode node : cluster.nodes()) {
                node.await(DEADLINE, "knows the write quorum", () -> knowsWriteQuorum(node));
            }
            assertTrue(cluster.kvctl(0, "group", "describe", "1").text().contains("need 2 voters"));
            cluster.kvctl(0, "put", "before", "four voters");

            KvdNode leader = cluster.awaitLeader();
            for (KvdNode node :
                    cluster.nodes().stream().filter(one -> one != leader).limit(2).toList()) {
                node.kill();
                node.awaitEnd();
            }
            cluster.kvctl(0, "put", "after", "two voters");
        }
    }

    private static boolean knowsWriteQuorum(KvdNode node) {
        try (var client = LongTimeoutClient.of(node.clientAddress())) {
            return client.statusAsync(node.clientAddress()).join().writeQuorum() == 2;
        }
    }
}
