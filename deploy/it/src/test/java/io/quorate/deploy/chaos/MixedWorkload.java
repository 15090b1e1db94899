package io.quorate.deploy.chaos;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.Load;
import io.quorate.cli.verify.Model;
import io.quorate.cli.verify.WorkloadRun;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.deploy.harness.LoadThrottle;
import io.quorate.verify.History;
import io.quorate.verify.Operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The mixed clients of {@code kvctl verify} in one keyspace. */
final class MixedWorkload {

    private static final int CLIENTS = 3;
    private static final int KEYS = 12;
    private static final int START_ATTEMPTS_MAX = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONGER_THAN_ANY = Duration.ofHours(1);

    /** Fewer answers than that would show nothing. */
    private static final int SUCCEEDED_MIN = 1_000;

    private final String keyspace;
    private final WorkloadRun run;
    private final CompletableFuture<History> seen;

    /** Begins to work. */
    MixedWorkload(KvClient client, String keyspace, List<String> addresses, long seed) {
        this.keyspace = keyspace;
        var options = client.options().withKeyspace(keyspace).withTimeout(TIMEOUT);
        var settings =
                new WorkloadRun.Settings(
                        addresses,
                        "mixed/",
                        CLIENTS,
                        KEYS,
                        LONGER_THAN_ANY,
                        Model.ALL,
                        seed,
                        Load.NORMAL,
                        WorkloadRun.OPERATIONS_MAX);
        run = new WorkloadRun(client.with(options), settings, LoadThrottle::pauseIfThrottled);
        seen = CompletableFuture.supplyAsync(() -> history(run), Thread.ofVirtual()::start);
    }

    /** In a new cluster on a busy machine, the grant of their lease can outlast their timeout. */
    private static History history(WorkloadRun run) {
        for (int attempt = 1; ; attempt++) {
            try {
                return run.run();
            } catch (KvException why) {
                boolean mayBegin = run.soFar() == 0 && why.reason().mayPass();
                if (!mayBegin || attempt == START_ATTEMPTS_MAX) throw why;
            }
        }
    }

    String keyspace() {
        return keyspace;
    }

    /**
     * Whether the clients work, or never will. Before that, a fault could fail the grant of their
     * lease.
     */
    boolean hasBegun() {
        return run.soFar() > 0 || seen.isDone();
    }

    void stop() {
        run.stop();
    }

    /** All that they saw. Waits for their end. */
    History seen() {
        return seen.join();
    }

    /** The consistency violations that they saw. */
    List<String> violations(List<ChaosMember> members) {
        List<String> violations = new ArrayList<>();
        for (Finding finding : Finding.of(seen(), Model.ALL)) {
            if (!finding.verdict().holds()) {
                violations.add(finding.checker() + ": " + finding.verdict());
            }
        }
        long succeeded = seen().operations().stream().filter(Operation::isOk).count();
        if (succeeded < SUCCEEDED_MIN)
            violations.add("only " + succeeded + " operations were answered");
        for (ChaosMember member : members) {
            if (!run.readsByNode().containsKey(member.id())) {
                violations.add(member.id() + " answered no read");
            }
        }
        return violations.stream().map(what -> "keyspace " + keyspace + ": " + what).toList();
    }
}
