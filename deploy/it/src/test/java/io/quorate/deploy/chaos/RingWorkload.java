package io.quorate.deploy.chaos;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.Load;
import io.quorate.cli.verify.Model;
import io.quorate.cli.verify.QuorumWorkloadRun;
import io.quorate.cli.verify.WorkloadRun;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.Polling;
import io.quorate.deploy.harness.TestCertificates;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The clients of {@code kvctl verify --model quorum}, in a quorum keyspace of their own. They need
 * no throttling: while a member is down, they mostly wait for the calls that ask for all replicas.
 */
final class RingWorkload implements AutoCloseable {

    /** The fewest with two sessions, which the guarantees between sessions need. */
    private static final int CLIENTS = 3;

    private static final int KEYS = 4;
    private static final Duration LONGER_THAN_ANY = Duration.ofHours(1);

    /** For the keyspace and the last read. The other calls have short timeouts of their own. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final KvClient client;
    private QuorumWorkloadRun run;
    private CompletableFuture<List<Finding>> findings;

    /** Returns when they work. */
    RingWorkload(List<String> addresses, long seed) {
        var options = RequestOptions.defaults().withTimeout(TIMEOUT);
        client = TestCertificates.clientBuilder().endpoints(addresses).options(options).build();
        // Only a stop ends them: a run that ended by itself would judge in the middle of a fault.
        var settings =
                new WorkloadRun.Settings(
                        addresses,
                        "",
                        CLIENTS,
                        KEYS,
                        LONGER_THAN_ANY,
                        Model.QUORUM,
                        seed,
                        Load.NORMAL,
                        Integer.MAX_VALUE);
        try {
            Polling.retry("the quorum clients begin", attempt -> begin(attempt, settings));
        } catch (Throwable failed) {
            close();
            throw failed;
        }
    }

    /** An election can leave it unknown whether a keyspace was created, so each has a new name. */
    private boolean begin(int attempt, WorkloadRun.Settings settings) {
        run = new QuorumWorkloadRun(client, "struck-" + attempt, settings);
        findings = CompletableFuture.supplyAsync(run::run, Thread.ofVirtual()::start);
        Polling.await("the quorum clients work", () -> run.soFar() > 0 || findings.isDone());
        if (findings.isCompletedExceptionally()
                && findings.exceptionNow() instanceof KvException why) throw why;
        return soFar() > 0;
    }

    /** How many operations they have recorded. */
    long soFar() {
        if (findings.isCompletedExceptionally()) {
            throw new AssertionError("the quorum clients have ended", findings.exceptionNow());
        }
        return run.soFar();
    }

    /** Ends their work, and returns the consistency violations that they saw. */
    List<String> check() {
        run.stop();
        return findings.join().stream()
                .filter(finding -> !finding.verdict().holds())
                .map(finding -> "quorum keyspace: " + finding.checker() + ": " + finding.verdict())
                .toList();
    }

    @Override
    public void close() {
        run.stop();
        client.close();
    }
}
