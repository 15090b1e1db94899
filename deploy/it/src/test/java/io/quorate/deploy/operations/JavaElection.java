package io.quorate.deploy.operations;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.ElectionListener;
import io.quorate.client.Elections;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.Leader;
import io.quorate.client.Leadership;
import io.quorate.deploy.harness.Eventually;
import io.quorate.deploy.harness.LongTimeoutClient;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An election of the Java client, which stays open through the steps: a leader, a candidate that
 * waits, and an observer. For one thread.
 */
final class JavaElection implements ElectionListener, AutoCloseable {

    /** Longer than any step leaves the cluster without a leader. */
    private static final Duration TTL = Duration.ofMinutes(10);

    private final KvClient client;
    private final Leadership leader;
    private final CompletableFuture<Leadership> candidate;
    private volatile Optional<Bytes> observed = Optional.empty();
    private volatile Optional<KvException> end = Optional.empty();
    private int checks;

    /**
     * @param name of the election. No other instance may have had it
     */
    JavaElection(String address, String name) {
        client = LongTimeoutClient.of(address);
        Elections elections = client.elections().withTtl(TTL);
        Bytes election = Bytes.utf8(name);
        leader =
                Eventually.get(
                        () -> assertDoesNotThrow(() -> elections.campaign(election, Bytes.EMPTY)));
        candidate = elections.campaignAsync(election, Bytes.EMPTY);
        var _ = elections.observe(election, this);
    }

    @Override
    public void leads(Optional<Leader> current) {
        observed = current.map(Leader::value);
    }

    @Override
    public void ended(KvException why) {
        end = Optional.of(why);
    }

    /** The leader still leads, the observer learns its new value, and the candidate still waits. */
    void check() {
        Bytes value = Bytes.utf8("check " + ++checks);
        assertTrue(leader.isLeading(), () -> "Java's leader: " + leader.lost().getNow(null));
        Eventually.holds(() -> assertDoesNotThrow(() -> leader.proclaim(value)));
        Eventually.holds(() -> {
            assertEquals(Optional.empty(), end, "the end of Java's observer");
            assertEquals(Optional.of(value), observed, "what Java's observer has seen");
        });
        assertFalse(candidate.isDone(), () -> "Java's candidate no longer waits: " + candidate);
    }

    @Override
    public void close() {
        client.close();
    }
}
