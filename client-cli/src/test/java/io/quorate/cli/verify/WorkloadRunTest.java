package io.quorate.cli.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.verify.HistoryRecorder;
import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What would let a broken cluster pass. */
final class WorkloadRunTest {

    private final FakeCluster cluster = new FakeCluster(1);
    private final KvClient client = KvClient.of(cluster.member(1).address());

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void aResponseThatIsNotTextIsSeen() {
        var store = new OperationExecutor("p/", 0);
        client.put(Bytes.utf8("p/k"), Bytes.wrap(new byte[] {(byte) 0xFF}));
        var found = new Outcome.Ok(new Response.Found("bytes-ff", 1), 1);
        assertEquals(found, store.execute(client, new Invocation.Get("k", Level.LINEARIZABLE)));
    }

    private WorkloadRun run() {
        var addresses = List.of(cluster.member(1).address());
        var settings =
                new WorkloadRun.Settings(
                        addresses,
                        "p/",
                        1,
                        1,
                        Duration.ZERO,
                        Model.ALL,
                        1,
                        Load.NORMAL,
                        WorkloadRun.OPERATIONS_MAX);
        return new WorkloadRun(client, settings);
    }

    /** A leader that dies between two rounds must not cost the verdict. */
    @Test
    void aRunAsksThreeTimesForItsLease() {
        Behaviour lost = Behaviour.loseTrack();
        cluster.member(1).script(lost, lost);
        run().run();
        assertEquals(1, cluster.granted());
        cluster.member(1).script(lost, lost, lost);
        assertThrows(OutcomeUnknownException.class, run()::run);
    }

    @Test
    void aRunThatSawTooLittleSaysSo() {
        WorkloadRun run = run();
        var recorder = new HistoryRecorder();
        assertEquals(
                Optional.of("no write was acknowledged"), run.whyInconclusive(recorder.history()));
        int put = recorder.invoked(1, 0, new Invocation.Put("k", "v"));
        recorder.completed(2, put, new Outcome.Ok(new Response.Stored(), 1));
        assertEquals(
                Optional.of("the last reads failed, which show lost writes"),
                run.whyInconclusive(recorder.history()));
    }
}
