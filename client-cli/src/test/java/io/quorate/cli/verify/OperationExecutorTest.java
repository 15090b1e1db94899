package io.quorate.cli.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.KvClient;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;
import io.quorate.verify.Invocation;
import io.quorate.verify.Outcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the history says of operations that fail. */
@Timeout(60)
final class OperationExecutorTest {

    private final FakeCluster cluster = new FakeCluster(1);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Outcome put(Behaviour behaviour) {
        cluster.member(1).script(behaviour);
        try (var client = KvClient.of(cluster.member(1).address())) {
            return new OperationExecutor("verify/", 1)
                    .execute(client, new Invocation.Put("r/0", "a"));
        }
    }

    /** As a failed one, its value would be an anomaly where a read shows it. */
    @Test
    void aWriteWithoutAResponseIsUnknown() {
        assertEquals(new Outcome.Unknown(), put(new Behaviour.ServeAndCut()));
        var done = new Behaviour.Refuse(ErrorReason.ANSWER_NOT_KEPT, OperationOutcome.DONE, "", 0);
        assertEquals(new Outcome.Unknown(), put(done));
    }

    /** As an unknown one, it could not be told from one that took effect all the same. */
    @Test
    void aWriteThatWasRefusedHasFailed() {
        assertEquals(new Outcome.Fail(), put(Behaviour.refuse(ErrorReason.INVALID)));
    }
}
