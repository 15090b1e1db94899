package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.RangePage;
import io.quorate.client.RangeQuery;

import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Asserts that nodes have all acknowledged writes of a writer, and no refused ones. */
public final class DataAssertions {

    private static final Duration CATCH_UP_DEADLINE = Duration.ofSeconds(120);

    private DataAssertions() {}

    /** Waits until a node has applied a revision, according to the node itself. */
    public static void awaitRevision(KvdNode node, long revision) {
        try (var client = client(node, Consistency.EVENTUAL)) {
            node.await(
                    CATCH_UP_DEADLINE,
                    "has applied revision " + revision,
                    () -> client.get(Bytes.utf8("any")).header().revision() >= revision);
        }
    }

    /** What was acknowledged is there, once, and nothing that was refused. */
    public static void assertHolds(RecordingWriter writer, KvdNode node, Consistency level) {
        assertHolds("lane-", writer.acknowledged(), writer.unknown(), node, level);
    }

    /**
     * Checks the keys with a prefix. Each acknowledged key must have its value and be written once.
     * Keys of unknown outcome may exist, and no others.
     */
    public static void assertHolds(
            String prefix,
            NavigableMap<String, String> acknowledged,
            Set<String> unknown,
            KvdNode node,
            Consistency level) {
        var found = contents(prefix, node, level, client -> client);
        assertFound(acknowledged, unknown, found, level + " at " + node.id());
    }

    /** The same for the writers of several keyspaces, by name, with linearizable reads. */
    public static void assertHolds(Map<String, RecordingWriter> writers, KvdNode node) {
        writers.forEach((name, writer) -> {
            var found =
                    contents(
                            "lane-",
                            node,
                            Consistency.LINEARIZABLE,
                            client -> client.keyspace(name));
            assertFound(writer.acknowledged(), writer.unknown(), found, name + " at " + node.id());
        });
    }

    private static void assertFound(
            NavigableMap<String, String> acknowledged,
            Set<String> unknown,
            NavigableMap<String, KeyValue> found,
            String where) {
        for (var written : acknowledged.entrySet()) {
            KeyValue kv = found.remove(written.getKey());
            assertTrue(kv != null, () -> "lost, " + where + ": " + written.getKey());
            assertEquals(written.getValue(), kv.value().text().orElseThrow(), where);
            assertEquals(1, kv.version(), () -> "written twice, " + where + ": " + written);
        }
        found.keySet().removeAll(unknown);
        assertEquals(new TreeMap<>(), found, "refused as not done, and yet there, " + where);
    }

    /**
     * All keys with a prefix, as one node gives them. During an election a client may go on to the
     * leader, so a new one asks again.
     */
    private static NavigableMap<String, KeyValue> contents(
            String prefix, KvdNode node, Consistency level, UnaryOperator<KvClient> inKeyspace) {
        NavigableMap<String, KeyValue> contents = new TreeMap<>();
        var query = RangeQuery.prefix(Bytes.utf8(prefix));
        node.await(
                CATCH_UP_DEADLINE,
                "answers by itself",
                () -> {
                    contents.clear();
                    try (var client = client(node, level);
                            var pages = inKeyspace.apply(client).pages(query)) {
                        while (pages.hasNext()) {
                            RangePage page = pages.next();
                            if (!page.header().node().equals(node.id())) return false;
                            for (KeyValue kv : page.kvs())
                                contents.put(kv.key().text().orElseThrow(), kv);
                        }
                    }
                    return true;
                });
        return contents;
    }

    private static KvClient client(KvdNode node, Consistency level) {
        return LongTimeoutClient.of(node.clientAddress(), level);
    }
}
