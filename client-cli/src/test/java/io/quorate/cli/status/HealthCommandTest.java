package io.quorate.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.Map;

final class HealthCommandTest {

    private final FakeCluster cluster = new FakeCluster(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private String kvctl(int code, String... words) {
        var environment = Map.of("KVCTL_ENDPOINTS", cluster.member(1).address());
        KvctlRun ran = KvctlRun.with(environment, new byte[0], words);
        assertEquals(code, ran.code(), ran.out() + ran.err());
        return ran.out();
    }

    @Test
    void aMemberThatIsDownFailsOnlyThoseWhoNeedAll() {
        assertEquals("healthy: n1 leads\n", kvctl(0, "health", "--all"));
        cluster.member(3).kill();
        assertEquals("degraded: n1 leads; n3 does not answer\n", kvctl(0, "health"));
        kvctl(1, "health", "--all");
        kvctl(0, "status", "--check");
    }

    @Test
    void withoutALeaderOnlyPlainStatusSucceeds() {
        cluster.depose();
        assertTrue(kvctl(3, "health").startsWith("unavailable: n1 knows no leader"));
        assertEquals(kvctl(0, "status"), kvctl(3, "status", "--check"));
    }

    @Test
    void aLeaderThatServesNoReadIsNotBelieved() {
        cluster.member(1).script(Behaviour.refuse(ErrorReason.UNSUPPORTED));
        assertTrue(kvctl(3, "health").startsWith("unavailable: "));
    }

    @Test
    void membersThatAreFarBehindAreNotHealthy() {
        cluster.revision.set(20_000);
        cluster.followersLag = 10_000;
        kvctl(0, "health", "--all");
        cluster.followersLag = 10_001;
        assertEquals(
                "degraded: n1 leads; n2 is catching up; n3 is catching up\n",
                kvctl(1, "health", "--all"));
    }
}
