package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.cli.KvctlRun;
import io.quorate.client.Limits;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.fake.FakeMember;

import org.junit.jupiter.api.Test;

final class IncrCommandTest {

    /** That question goes through the log, but its unknown outcome is not the addition's. */
    @Test
    void aLostAnswerAboutTheTimeToLiveIsAskedForAgain() {
        try (var cluster = new FakeCluster(1)) {
            FakeMember member = cluster.member(1);
            String lease = Long.toString(Limits.OWN_LEASE_MIN);
            assertEquals(0, KvctlRun.at(member, "lease", "grant", "--id", lease, "1h").code());
            KvctlRun.at(member, "put", "--lease", lease, "k", "5");
            member.script(new Behaviour.Serve(), Behaviour.loseTrack());
            KvctlRun ran = KvctlRun.at(member, "incr", "k");
            assertEquals("6\n", ran.out(), ran.err());
        }
    }
}
