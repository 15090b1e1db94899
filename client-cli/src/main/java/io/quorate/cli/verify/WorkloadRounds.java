package io.quorate.cli.verify;

import io.quorate.client.KvClient;
import io.quorate.verify.History;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * Tests one keyspace for any length of time in bounded memory, by splitting the test into rounds.
 * Each round is one {@link WorkloadRun}, which records the clients' operations. When the record
 * reaches its size limit, the operations are checked, and the next round begins.
 */
final class WorkloadRounds {

    /** The shortest round: a shorter round might record too few operations to decide anything. */
    private static final Duration TIME_MIN = Duration.ofSeconds(2);

    /**
     * The last round of a test. All earlier rounds passed their checks.
     *
     * @param number the round's number, counted from 1
     * @param earlierOperations the total number of operations in the earlier rounds
     */
    record Last(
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

    WorkloadRounds(KvClient client, WorkloadRun.Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /** Ends the test early. May be called from any thread. */
    synchronized void stop() {
        isStopped = true;
        current.ifPresent(WorkloadRun::stop);
    }

    /** How many operations have begun. May be called from any thread. */
    synchronized long soFar() {
        return earlierOperations + current.map(WorkloadRun::soFar).orElse(0L);
    }

    /**
     * Runs test rounds until the configured time is used up, or a round does not pass its checks.
     *
     * @throws io.quorate.client.KvException if a round could not begin
     */
    Last run() {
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

    /**
     * Tests several keyspaces at the same time, and waits for all tests to end. Each keyspace's
     * operations are recorded separately, because the revisions of two consensus groups cannot be
     * compared. If a round cannot begin, all tests end early.
     *
     * @return a completed future for each keyspace: its last round, or why a round could not begin
     */
    static List<CompletableFuture<Last>> runAll(List<WorkloadRounds> all) {
        try (var threads = Executors.newCachedThreadPool()) {
            return all.stream()
                    .map(one -> CompletableFuture.supplyAsync(() -> one.runOrStop(all), threads))
                    .toList();
        }
    }

    private Last runOrStop(List<WorkloadRounds> all) {
        try {
            return run();
        } catch (RuntimeException failed) {
            all.forEach(WorkloadRounds::stop);
            throw failed;
        }
    }

    /**
     * The addresses of the members whose data went unchecked in some round. Each round ends with
     * reads from every member, and the reads from these members failed.
     */
    List<String> unread() {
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
