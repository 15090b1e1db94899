package io.quorate.cli.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.KvctlRun;
import io.quorate.cli.output.ExitCode;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.fake.FakeMember;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;

final class DeleteCommandTest {

    @Test
    void aRangeThatIsDeletedInPartSaysHowFarItCame() {
        try (var cluster = new FakeCluster(1)) {
            FakeMember member = cluster.member(1);
            member.pageKeys(1_000);
            KvctlRun.at(
                    member, "bench", "load", "--pipeline", "--keys", "5001", "--value-size", "0");
            var serve = new Behaviour.Serve();
            member.script(Behaviour.refuse(ErrorReason.TOO_LARGE), serve, serve);
            member.script(Behaviour.refuse(ErrorReason.KEYSPACE_NOT_FOUND));
            KvctlRun ran = KvctlRun.at(member, "delete", "--prefix", "bench");
            assertEquals(ExitCode.OUTCOME_UNKNOWN, ran.code(), ran.err());
            assertTrue(ran.err().contains("5000 keys are deleted"), ran.err());
            assertEquals(1, cluster.keyCount());
        }
    }
}
