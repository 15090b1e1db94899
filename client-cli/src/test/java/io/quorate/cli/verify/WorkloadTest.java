package io.quorate.cli.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.quorate.client.Bytes;
import io.quorate.client.Keys;
import io.quorate.client.KvClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.Watch;
import io.quorate.client.WatchQuery;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;
import io.quorate.verify.History;
import io.quorate.verify.Invocation;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;

/**
 * The workload finds broken promises. The test cluster ignores fences and the numbers of writes.
 */
@Timeout(120)
final class WorkloadTest {

    private final FakeCluster cluster = new FakeCluster(1);
    private final KvClient client =
            KvClient.builder()
                    .endpoints(cluster.addresses())
                    .options(RequestOptions.defaults().withTimeout(Duration.ofMinutes(1)))
                    .build();
    private final OperationExecutor store = new OperationExecutor("p/", 0);
    private final WorkloadRecorder recording = new WorkloadRecorder();
    private final BurstClient bursts = new BurstClient(1, client, store, recording, Load.NORMAL);

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private static List<String> broken(History seen) {
        return Finding.of(seen, Model.ALL).stream()
                .filter(each -> !each.verdict().holds())
                .map(Finding::checker)
                .toList();
    }

    private WorkloadRun.Settings settings(List<String> addresses, int operationsMax) {
        return new WorkloadRun.Settings(
                addresses,
                "p/",
                1,
                1,
                Duration.ofHours(1),
                Model.ALL,
                1,
                Load.NORMAL,
                operationsMax);
    }

    @Test
    void aFenceThatStopsNothingEndsTheRounds() {
        WorkloadRounds.Last last =
                new WorkloadRounds(client, settings(cluster.addresses(), 120)).run();
        assertEquals(List.of("fences of locks"), broken(last.seen()));
        assertEquals(1, last.number());
    }

    @Test
    void aRepeatedWriteThatIsDoneTwiceIsFound() {
        bursts.createExactlyOnce();
        assertEquals(List.of(), broken(recording.history()));
        cluster.member(1).script(new Behaviour.ServeAndCut());
        bursts.createExactlyOnce();
        assertEquals(List.of("linearizability", "order of revisions"), broken(recording.history()));
    }

    @Test
    void aPipelineThatBreaksRaisesNoAlarm() {
        cluster.member(1).script(new Behaviour.FailPlainly(Status.UNAVAILABLE));
        bursts.pipeline();
        bursts.pipeline();
        assertTrue(recording.history().operations().getFirst().isUnknown());
        assertEquals(List.of(), broken(recording.history()));
    }

    /** The run has no operations of its own, so only its last reads can ask the empty member. */
    @Test
    void theLastReadsAskEachMemberAndNameThoseThatFail() {
        client.put(Bytes.utf8("earlier"), Bytes.EMPTY);
        try (var emptied = new FakeCluster(2)) {
            emptied.member(2).script(Behaviour.refuse(ErrorReason.INVALID));
            var run = new WorkloadRun(client, settings(emptied.addresses(), 0));
            assertEquals(List.of("order of revisions"), broken(run.run()));
            assertTrue(run.unread().contains(emptied.member(2).address()));
        }
    }

    @Test
    void theWorkGoesOnWhenAHistoryIsFull() throws Exception {
        var rounds = new WorkloadRounds(client, settings(cluster.addresses(), 20));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                Watch third = client.watch(WatchQuery.of(Keys.prefix(Bytes.utf8("p/3/"))))) {
            var last = threads.submit(rounds::run);
            try {
                while (third.next().isMark()) assertFalse(last.isDone());
            } finally {
                rounds.stop();
            }
            assertTrue(last.get().number() >= 3);
            assertTrue(last.get().earlierOperations() >= 40);
        }
    }

    /** 500 operations allow 2,000 pairs, and each range may show 200. */
    @Test
    void rangesOverManyKeysFillAHistorySooner() {
        var settings =
                new WorkloadRun.Settings(
                        cluster.addresses(),
                        "p/",
                        1,
                        200,
                        Duration.ofHours(1),
                        Model.ALL,
                        1,
                        Load.NORMAL,
                        500);
        var run = new WorkloadRun(client, settings);
        History ofClient = run.run().only(each -> each.client() == 0);
        assertTrue(run.isFull());
        assertEquals(
                10, ofClient.only(each -> each.invocation() instanceof Invocation.Range).size());
    }
}
