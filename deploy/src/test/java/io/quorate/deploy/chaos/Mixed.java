package io.quorate.deploy.chaos;

import io.quorate.cli.verify.Finding;
import io.quorate.cli.verify.Model;
import io.quorate.cli.verify.Run;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.deploy.Lull;
import io.quorate.verify.History;
import io.quorate.verify.Operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The mixed clients of {@code kvctl verify} in one keyspace. */
final class Mixed {

    private static final int CLIENTS = 3;
    private static final int KEYS = 12;
    private static final int BEGINNINGS_MAX = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONGER_THAN_ANY = Duration.ofHours(1);

    /** Fewer answers than that would show nothing. */
    private static final int ANSWERED_MIN = 1_000;

    private final String keyspace;
    private final Run run;
    private final CompletableFuture<History> seen;

    /** Begins to work. */
    Mixed(KvClient client, String keyspace, List<String> addresses, long seed) {
        this.keyspace = keyspace;
        var options = client.options().withKeyspace(keyspace).withTimeout(TIMEOUT);
        var settings =
                new Run.Settings(
                        addresses, "mixed/", CLIENTS, KEYS, LONGER_THAN_ANY, Model.ALL, seed);
        run = new Run(client.with(options), settings, Lull::heed);
        seen = CompletableFuture.supplyAsync(() -> history(run), Thread.ofVirtual()::start);
    }

    /** In a new cluster on a busy machine, the grant of their lease can outlast their timeout. */
    private static History history(Run run) {
        for (int attempt = 1; ; attempt++) {
            try {
                return run.run();
            } catch (KvException why) {
                boolean mayBegin = run.soFar() == 0 && why.reason().mayPass();
                if (!mayBegin || attempt == BEGINNINGS_MAX) throw why;
            } catch (InterruptedException interrupted) {
                throw new AssertionError("interrupted while clients worked", interrupted);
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
    List<String> wrong(List<Member> members) {
        List<String> wrong = new ArrayList<>();
        for (Finding finding : Finding.of(seen(), Model.ALL)) {
            if (!finding.verdict().holds()) {
                wrong.add(finding.checker() + ": " + finding.verdict());
            }
        }
        long answered = seen().operations().stream().filter(Operation::isOk).count();
        if (answered < ANSWERED_MIN) wrong.add("only " + answered + " operations were answered");
        for (Member member : members) {
            if (!run.readsByNode().containsKey(member.id())) {
                wrong.add(member.id() + " answered no read");
            }
        }
        return wrong.stream().map(what -> "keyspace " + keyspace + ": " + what).toList();
    }
}
