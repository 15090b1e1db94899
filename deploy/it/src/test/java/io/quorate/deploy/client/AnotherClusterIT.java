package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.ProgramResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members that tell clients an address at which another cluster listens. */
@EmbeddedNodes
class AnotherClusterIT {

    @Test
    @Timeout(300)
    void writesReachTheirOwnClusterThoughTheLeadersAddressLeadsToAnother() {
        try (var other = LocalCluster.started("another-cluster-there", 1)) {
            String there = other.endpoints();
            try (var here =
                    LocalCluster.startedWithStableLeader(
                            "another-cluster", 3, "--advertise-client", there)) {
                String leader = here.awaitLeader().id();
                KvdNode follower =
                        here.nodes().stream()
                                .filter(node -> !node.id().equals(leader))
                                .findFirst()
                                .orElseThrow();
                for (String write : new String[] {"put k v", "lock k ls"}) {
                    ProgramResult.run(
                                    "kvctl",
                                    ("--endpoints " + follower.clientAddress() + " " + write)
                                            .split(" "))
                            .expect(0);
                }
                assertEquals(
                        "0", other.kvctl(0, "range", "--count", "--prefix", "").text().strip());
                assertEquals("", other.kvctl(0, "lease", "list").text());
                assertEquals("v", here.kvctl(0, "get", "k").text().strip());
            }
        }
    }
}
