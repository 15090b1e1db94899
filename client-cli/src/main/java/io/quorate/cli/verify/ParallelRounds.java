package io.quorate.cli.verify;

import io.quorate.client.KvClient;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;

/**
 * Tests several keyspaces at the same time. Each has its own clients and its own history, because
 * revisions of two groups cannot be compared.
 */
public final class ParallelRounds {

    private final List<WorkloadRounds> all;

    /**
     * @param keyspaces a client for each; the caller closes them
     */
    public ParallelRounds(List<KvClient> keyspaces, WorkloadRun.Settings settings) {
        this.all = keyspaces.stream().map(client -> new WorkloadRounds(client, settings)).toList();
    }

    /** Ends the test early. May be called from any thread. */
    public void stop() {
        all.forEach(WorkloadRounds::stop);
    }

    /** How many operations have begun. May be called from any thread. */
    public long soFar() {
        return all.stream().mapToLong(WorkloadRounds::soFar).sum();
    }

    /** The members that did not answer some of the final reads. */
    public List<String> unread() {
        return all.stream().flatMap(rounds -> rounds.unread().stream()).distinct().toList();
    }

    /**
     * Runs until all keyspaces are done. If a round cannot begin, the others end early.
     *
     * @return a completed future for each keyspace: its last round, or why a round could not begin
     */
    public List<CompletableFuture<WorkloadRounds.Last>> run() {
        try (var threads = Executors.newCachedThreadPool()) {
            return all.stream()
                    .map(rounds -> CompletableFuture.supplyAsync(() -> last(rounds), threads))
                    .toList();
        }
    }

    private WorkloadRounds.Last last(WorkloadRounds rounds) {
        try {
            return rounds.run();
        } catch (InterruptedException | RuntimeException failed) {
            stop();
            throw new CompletionException(failed);
        }
    }
}
