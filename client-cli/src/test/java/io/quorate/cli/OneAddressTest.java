package io.quorate.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.fake.FakeCluster;
import io.quorate.fake.FakeMember;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** kvctl with one address, and members that forward nothing. OneAddressIT has real ones. */
final class OneAddressTest {

    private final FakeCluster cluster = new FakeCluster(3);
    private final TcpProxy balancer = cluster.hideBehindBalancer();

    @AfterEach
    void stop() {
        balancer.close();
        cluster.close();
    }

    private static String run(String endpoint, String... words) {
        var all = new ArrayList<>(List.of("--endpoints", endpoint, "--timeout", "20s"));
        all.addAll(List.of(words));
        KvctlRun ran = KvctlRun.kvctl(all.toArray(String[]::new));
        assertEquals(0, ran.code(), ran.out() + ran.err());
        return ran.out();
    }

    /** The id and the role in each row of a table of members. */
    private static List<String> rows(String table) {
        return table.lines()
                .filter(line -> line.matches("n[0-9] .*"))
                .map(line -> line.replaceFirst("(\\S+) +(\\S+).*", "$1 $2"))
                .sorted()
                .toList();
    }

    @Test
    void everyMemberIsAskedThroughABalancer() {
        cluster.elect(cluster.member(3));

        assertEquals(
                List.of("n1 follower", "n2 follower", "n3 leader"),
                rows(run(balancer.address(), "status")));
        assertTrue(run(balancer.address(), "health", "--all").startsWith("healthy"));
        assertTrue(
                run(balancer.address(), "member", "list", "-o", "json")
                        .contains("\"seen_by\":\"n3\""));
    }

    @Test
    void anAddressThatAllAnnounceIsNoMemberThatIsDown() {
        String shared = cluster.announced.get("n1");
        for (FakeMember member : cluster.members()) {
            member.advertise(shared);
            cluster.announced.put(member.id(), shared);
        }
        try (var second = TcpProxy.roundRobin(cluster.addresses().reversed())) {
            String health = run(shared + "," + second.address(), "health", "--all");

            assertTrue(health.startsWith("healthy"), health);
        }
    }

    @Test
    void aBackupNeedsNoAddressThatAMemberAnnounces(@TempDir Path directory) {
        cluster.elect(cluster.member(3));
        cluster.snapshotContent = new byte[] {1};

        run(
                balancer.address(),
                "snapshot",
                "save",
                "--up-to-date",
                directory.resolve("balanced").toString());
        run(
                cluster.member(1).address(),
                "snapshot",
                "save",
                "--up-to-date",
                directory.resolve("forwarded").toString());

        assertEquals(0, cluster.snapshotsHeld.get());
    }

    @Test
    void aDeadMemberKeepsItsRowIfAnotherAnswersAtItsAddress() {
        cluster.announced.clear();
        cluster.announced.put("n3", cluster.member(2).address());
        cluster.member(3).kill();
        var expected = List.of("n1 leader", "n2 follower", "n3 down");

        String status = run(cluster.member(1).address(), "status");

        assertEquals(expected, rows(status));
        assertTrue(status.contains("n2 answers there"), status);
        assertEquals(
                expected, rows(run(cluster.member(2).address(), "top", "--interval", "100ms")));
    }
}
