package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.core.Outcome;
import io.quorate.client.internal.call.ClientContext;
import io.quorate.client.internal.call.GroupHandle;
import io.quorate.fake.Behaviour;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.OperationOutcome;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Calls that wait until somebody has found the leader. */
@Timeout(60)
final class WaitingCallsTest extends ClientCases {

    /** The only member is asked again in the round after the next, so the call pauses twice. */
    @Test
    void aCallThatPausedTwiceInARowIsForgottenWhenItIsAnswered() throws InterruptedException {
        var member = cluster.member(1);
        member.script(Behaviour.refuse(ErrorReason.OVERLOADED));
        KvClient client = unbatched();
        ClientContext core = client.core;
        CallFactory calls = client.calls;
        try {
            var found =
                    CallFutures.<GetResult>start(calls.core(), future -> calls.get(KEY, future));
            assertEquals(Outcome.DONE, outcomeOf(found));
            assertEquals(2, member.requests());
            assertEquals(Set.of(), waiting(core));
        } finally {
            core.close();
        }
    }

    @Test
    void aPipelineThatIsClosedInAPauseIsForgotten() {
        var full =
                new Behaviour.Refuse(ErrorReason.OVERLOADED, OperationOutcome.NOT_DONE, "", 60_000);
        cluster.member(1).script(full);
        KvClient client = unbatched();
        ClientContext core = client.core;
        try {
            var pipeline = client.pipeline();
            var get = pipeline.get(KEY);
            while (waiting(core).isEmpty()) Thread.onSpinWait();
            get.cancel(true);
            pipeline.close();
            assertEquals(Set.of(), waiting(core));
        } finally {
            core.close();
        }
    }

    private KvClient unbatched() {
        return KvClient.builder()
                .endpoints(List.of(cluster.member(1).address()))
                .transport(Transport.NIO)
                .outstandingMax(10)
                .batching(Batching.NEVER)
                .build();
    }

    private static Set<GroupHandle.LeaderWaiter> waiting(ClientContext core) {
        var waiting = new CompletableFuture<Set<GroupHandle.LeaderWaiter>>();
        core.loop.execute(() -> waiting.complete(Set.copyOf(core.routes.first.waiting)));
        return waiting.join();
    }
}
