package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.fake.Behaviour;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Pipelines over real connections, before members that follow a script. */
@Timeout(60)
final class PipelineTest extends ClientCases {

    private static Bytes text(int number) {
        return Bytes.utf8("v" + number);
    }

    @Test
    void operationsTakeEffectInTheOrderTheyAreAskedFor() {
        try (var pipeline = client().pipeline()) {
            List<CompletableFuture<GetResult>> gets = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                pipeline.put(KEY, text(i));
                gets.add(pipeline.get(KEY));
            }
            pipeline.delete(KEY);
            var none = pipeline.get(KEY);
            pipeline.flush();
            for (int i = 0; i < 3_000; i++) {
                assertEquals(text(i), gets.get(i).join().kv().orElseThrow().value());
            }
            assertEquals(Optional.empty(), none.join().kv());
        }
    }

    @Test
    void theOrderSurvivesRejections() {
        cluster.member(1).script(Behaviour.refuse(ErrorReason.OVERLOADED));
        try (var pipeline = client().pipeline()) {
            var first = pipeline.put(KEY, text(1));
            var second = pipeline.put(KEY, text(2));
            var third = pipeline.get(KEY);
            assertEquals(text(2), third.join().kv().orElseThrow().value());
            assertTrue(first.join().header().revision() < second.join().header().revision());
        }
    }

    @Test
    void theLeaderThatIsNamedIsFollowed() {
        cluster.elect(cluster.member(3));
        try (var pipeline = client().pipeline()) {
            assertEquals("n3", pipeline.put(KEY, VALUE).join().header().node());
        }
    }

    @Test
    void aWriteOnAStreamThatBreaksIsUnknownAndTheNextIsDone() throws InterruptedException {
        try (var pipeline = client().pipeline()) {
            cluster.member(1).script(new Behaviour.ServeAndCut());
            assertEquals(Outcome.UNKNOWN, outcomeOf(pipeline.put(KEY, text(1))));
            assertEquals("n1", pipeline.put(KEY, text(2)).join().header().node());
        }
    }

    @Test
    void anOperationThatIsRefusedFailsAlone() {
        try (var pipeline = client().pipeline()) {
            var refused = pipeline.put(Bytes.EMPTY, VALUE);
            var done = pipeline.put(KEY, VALUE);
            var why = assertThrows(ExecutionException.class, refused::get);
            assertEquals(Reason.INVALID, ((KvException) why.getCause()).reason());
            assertEquals(1, done.join().header().revision());
        }
    }

    @Test
    void anOperationTimesOutAndThePipelineContinues() throws InterruptedException {
        KvClient client = client();
        client.put(KEY, VALUE);
        cluster.member(1).script(new Behaviour.ServeAndStaySilent());
        try (var pipeline = withTimeout(client, Duration.ofSeconds(1)).pipeline()) {
            assertEquals(Outcome.UNKNOWN, outcomeOf(pipeline.put(KEY, VALUE)));
        }
        try (var another = client.pipeline()) {
            assertEquals(VALUE, another.get(KEY).join().kv().orElseThrow().value());
        }
    }

    @Test
    void aFullPipelineBlocksItsCaller() throws InterruptedException {
        KvClient client = client();
        try (var pipeline = client.pipeline()) {
            var pause = new CompletableFuture<Void>();
            client.execute(pause::join);
            var waiting = new Thread(() -> pipeline.get(KEY));
            try {
                for (int i = 0; i < Pipeline.UNANSWERED_MAX; i++) pipeline.get(KEY);
                waiting.start();
                await(() -> waiting.getState() == Thread.State.WAITING);
            } finally {
                pause.complete(null);
            }
            waiting.join(Duration.ofSeconds(60));
            assertEquals(Thread.State.TERMINATED, waiting.getState());
            pipeline.flush();
        }
    }

    /** As when a thousand puts go into a keyspace that there is none of. */
    @Test
    void closingThrowsAnUnobservedFailure() {
        KvClient client = client();
        Pipeline pipeline = client.pipeline();
        pipeline.put(KEY, VALUE);
        pipeline.put(Bytes.EMPTY, VALUE);
        var failed = assertThrows(NotDoneException.class, pipeline::close);
        assertEquals(Reason.INVALID, failed.reason());
        pipeline.close();
    }

    @Test
    void closingThrowsAnUnobservedFailureAfterAThousandObservedOnes() {
        Pipeline pipeline = client().pipeline();
        for (int i = 0; i < 1_000; i++) {
            pipeline.put(Bytes.EMPTY, VALUE).exceptionally(why -> null);
        }
        pipeline.put(Bytes.EMPTY, VALUE);
        assertThrows(NotDoneException.class, pipeline::close);
    }

    @Test
    void closingKeepsQuietAboutWhatWasCancelled() {
        Pipeline pipeline = client().pipeline();
        cluster.member(1).script(new Behaviour.ServeAndStaySilent());
        assertTrue(pipeline.put(KEY, VALUE).cancel(true));
        pipeline.close();
    }

    @Test
    void anInvalidOperationTakesNoCapacity() {
        Pipeline pipeline = client().pipeline();
        assertThrows(NullPointerException.class, () -> pipeline.txn(null));
        assertTimeoutPreemptively(Duration.ofSeconds(20), pipeline::close);
    }

    @Test
    void closingIgnoresObservedFailures() {
        KvClient client = client();
        try (Pipeline pipeline = client.pipeline()) {
            assertTrue(pipeline.put(Bytes.EMPTY, VALUE).isCompletedExceptionally());
            assertThrows(ExecutionException.class, pipeline.put(Bytes.EMPTY, VALUE)::get);
            pipeline.put(Bytes.EMPTY, VALUE).exceptionally(why -> null);
        }
    }

    @Test
    void aClosedClientEndsItsPipelines() throws InterruptedException {
        KvClient client = client();
        var pipeline = client.pipeline();
        cluster.member(1).script(new Behaviour.ServeAndStaySilent());
        var silent = pipeline.put(KEY, VALUE);
        while (cluster.member(1).requests() < 1) Thread.onSpinWait();
        client.close();
        assertEquals(Outcome.UNKNOWN, outcomeOf(silent));
        assertEquals(Outcome.NOT_DONE, outcomeOf(pipeline.put(KEY, VALUE)));
        pipeline.close();
    }

    @Test
    void aGetSeesThePutsBeforeItAtAnotherMemberToo() throws InterruptedException {
        KvClient client = client();
        var eventual = client.with(client.options().withConsistency(Consistency.EVENTUAL));
        try (var pipeline = eventual.pipeline()) {
            pipeline.put(KEY, VALUE).join();
            pipeline.get(KEY).join();
            assertEquals(ConsistencyLevel.EVENTUAL, cluster.member(1).lastContext().getLevel());
            cluster.member(1).kill();
            GetResult found = pipeline.get(KEY).join();
            assertEquals(Consistency.LINEARIZABLE, found.header().level().orElseThrow());
        }
    }

    @Test
    void aValueThatNoPipelineHoldsIsRefused() throws InterruptedException {
        try (var pipeline = client().pipeline()) {
            var tooLarge = Bytes.copyOf(new byte[Pipeline.UNANSWERED_BYTES_MAX + 1]);
            assertEquals(Outcome.NOT_DONE, outcomeOf(pipeline.put(KEY, tooLarge)));
            var ttl = Duration.ofMinutes(1);
            assertEquals(Outcome.NOT_DONE, outcomeOf(pipeline.put(KEY, tooLarge, ttl)));
            assertEquals(Outcome.NOT_DONE, outcomeOf(pipeline.get(tooLarge)));
            assertEquals("n1", pipeline.put(KEY, VALUE).join().header().node());
        }
    }

    @Test
    void aClosedPipelineIsForgotten() {
        KvClient client = client();
        client.pipeline().close();
        var left = new CompletableFuture<Integer>();
        client.execute(() -> left.complete(client.core.pipelines.size()));
        assertEquals(0, left.join());
    }
}
