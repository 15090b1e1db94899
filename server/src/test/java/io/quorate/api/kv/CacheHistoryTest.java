package io.quorate.api.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.adapter.tls.Await;
import io.quorate.boot.TestNodes;
import io.quorate.client.Bytes;
import io.quorate.client.KvCache;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;

/** Two data directories have one cluster id and the same revisions, as two restores may have. */
@Tag("slow")
final class CacheHistoryTest {

    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes LAST = Bytes.utf8("key of the last write");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aCacheForgetsAHistoryThatHasGoneWithoutATrace(@TempDir Path directory) throws Exception {
        String second = "--data-dir=" + directory.resolve("second");
        try (var nodes = new TestNodes(directory, 1);
                var client = KvClient.of(nodes.clientPort(1).toString())) {
            nodes.start(1, second);
            put(nodes, KEY, "second");
            long revision = put(nodes, LAST, "earlier");
            put(nodes, LAST, "second");
            nodes.start(1);
            put(nodes, KEY, "first");
            try (KvCache cache = client.cache(KEY, Duration.ofMinutes(10), 1 << 20)) {
                Await.until("the cache is loaded", () -> hits(cache, KEY, "first"));
                assertEquals(revision, put(nodes, LAST, "first"));
                Await.until("the cache watches", () -> hits(cache, LAST, "first"));

                nodes.start(1, second);

                Await.until("the cache watches again", () -> hits(cache, LAST, "second"));
                assertEquals(Bytes.utf8("second"), cache.get(KEY).kv().orElseThrow().value());
            }
        }
    }

    private static long put(TestNodes nodes, Bytes key, String value) throws Exception {
        nodes.awaitReady(1);
        try (var client = KvClient.of(nodes.clientPort(1).toString())) {
            KvClient patient = client.with(client.options().withTimeout(TIMEOUT));
            return patient.put(key, Bytes.utf8(value)).header().revision();
        }
    }

    private static boolean hits(KvCache cache, Bytes key, String value) {
        long before = cache.stats().hits();
        try {
            return cache.get(key)
                            .kv()
                            .filter(it -> it.value().equals(Bytes.utf8(value)))
                            .isPresent()
                    && cache.stats().hits() > before;
        } catch (KvException notYet) {
            return false;
        }
    }
}
