package io.quorate.cli.verify;

import io.quorate.client.KvClient;
import io.quorate.verify.History;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tests a cluster for any time in bounded memory. When the history of a {@link WorkloadRun} is
 * full, the checkers check it, and a new run takes the rest of the time. One thread runs the
 * rounds.
 */
public final class WorkloadRounds {

    /** The shortest round. A shorter one might see too little to decide anything. */
    private static final Duration TIME_MIN = Duration.ofSeconds(2);

    /**
     * The last round. All guarantees held in the earlier ones.
     *
     * @param number from 1
     * @param earlierOperations how many operations the earlier rounds had
     */
    public record Last(
            int number,
            long earlierOperations,
            WorkloadRun run,
            History seen,
            List<Finding> findings) {}

    private final KvClient client;
    private final WorkloadRun.Settings settings;
    private final Set<String> unread = new TreeSet<>();
    private Optional<WorkloadRun> current = Optional.empty();
    private long earlierOperations;
    private volatile boolean isStopped;

    /** The caller closes the client. */
    public WorkloadRounds(KvClient client, WorkloadRun.Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /** Ends the test early. May be called from any thread. */
    public synchronized void stop() {
        isStopped = true;
        current.ifPresent(WorkloadRun::stop);
    }

    /** How many operations have begun. May be called from any thread. */
    public synchronized long soFar() {
        return earlierOperations + current.map(WorkloadRun::soFar).orElse(0L);
    }

    /**
     * Runs until the clients have worked for the whole time, or until a round does not pass.
     *
     * @throws KvException if a round could not begin
     */
    public Last run() throws InterruptedException {
        Duration left = settings.time();
        for (int number = 1; ; number++) {
            WorkloadRun run = next(settings.ofRound(number, left));
            long begun = System.nanoTime();
            History seen = run.run();
            unread.addAll(run.unread());
            left = left.minusNanos(System.nanoTime() - begun);
            List<Finding> findings = Finding.of(seen, settings.model());
            boolean passes = Finding.worst(findings).holds() && run.whyInconclusive(seen).isEmpty();
            if (!passes || !run.isFull() || isStopped || left.compareTo(TIME_MIN) < 0) {
                return new Last(number, earlierOperations, run, seen, findings);
            }
        }
    }

    /** The members that did not answer the last reads of some round. */
    public List<String> unread() {
        return List.copyOf(unread);
    }

    private synchronized WorkloadRun next(WorkloadRun.Settings round) {
        earlierOperations = soFar();
        var run = new WorkloadRun(client, round);
        current = Optional.of(run);
        if (isStopped) run.stop();
        return run;
    }
}
