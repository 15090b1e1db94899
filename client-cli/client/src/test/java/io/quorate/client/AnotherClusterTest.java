package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.fake.FakeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The leader tells clients an address that is its own where it is, and where the client is that of
 * a member of another cluster.
 */
@Timeout(60)
final class AnotherClusterTest extends ClientCases {

    private static final long OTHER_ID = 0xBAD;
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final FakeCluster other = new FakeCluster(1, OTHER_ID);

    @AfterEach
    void stopOther() {
        other.close();
    }

    private record Write(String name, Consumer<KvClient> write) {}

    @TestFactory
    Stream<DynamicTest> aHintIsNotFollowedToAnotherClusterBy() {
        cluster.elect(cluster.member(3));
        cluster.member(3).advertise(other.member(1).address());
        return Stream.of(
                        new Write("a put", client -> client.put(KEY, VALUE)),
                        new Write("a delete", client -> client.delete(KEY)),
                        new Write(
                                "a transaction",
                                client -> client.txn(Txn.putAll(Map.of(KEY, VALUE)))),
                        new Write("a lease", client -> client.leases().grant(Duration.ofHours(1))),
                        new Write("a pipeline", AnotherClusterTest::pipelined))
                .map(each ->
                        DynamicTest.dynamicTest(each.name(), () -> assertRefused(each.write())));
    }

    private void assertRefused(Consumer<KvClient> write) {
        // On a busy machine, the time may be over before the other cluster has answered.
        await(() -> {
            KvClient client = client(TIMEOUT, List.of(cluster.member(1).address()));
            var failed = assertThrows(KvException.class, () -> write.accept(client));
            return failed instanceof NotDoneException && failed.facts().contains("WRONG_CLUSTER");
        });
        assertEquals(0, other.member(1).requests(), "nothing of it was read there");
        assertEquals(0, other.keyCount());
    }

    private static void pipelined(KvClient client) {
        try (Pipeline pipeline = client.pipeline()) {
            client.await(() -> pipeline.put(KEY, VALUE));
        }
    }

    @Test
    void theLeaderIsFoundAllTheSameIfItIsAmongTheEndpoints() {
        cluster.elect(cluster.member(3));
        cluster.member(3).advertise(other.member(1).address());
        assertEquals("n3", client().put(KEY, VALUE).header().node());
        assertEquals(0, other.keyCount());
    }

    /** As after a restore from a snapshot: it is another cluster, and the one that is meant. */
    @Test
    void theClientAdoptsAReplacementCluster() {
        KvClient client = client(Duration.ofSeconds(20), List.of(cluster.member(1).address()));
        client.put(KEY, VALUE);
        cluster.member(1).becomeOf(OTHER_ID);
        assertEquals(OTHER_ID, client.put(KEY, VALUE).header().clusterId());
    }

    /** One member of another cluster among the endpoints is a mistake, and not a restore. */
    @Test
    void aMemberThatWentToAnotherClusterIsLeftAlone() {
        KvClient client = client();
        client.put(KEY, VALUE);
        cluster.elect(cluster.member(2));
        cluster.member(1).becomeOf(OTHER_ID);
        assertEquals("n2", client.put(KEY, VALUE).header().node());
    }
}
