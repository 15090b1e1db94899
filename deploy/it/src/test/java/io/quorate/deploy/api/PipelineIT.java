package io.quorate.deploy.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.GetResult;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutResult;
import io.quorate.deploy.harness.EmbeddedNodes;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LoadThrottle;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Streams of batches keep their order while each node is killed. */
@EmbeddedNodes
class PipelineIT {

    private static final Bytes KEY = Bytes.utf8("pipelined");
    private static final int PUTS_MIN = Integer.getInteger("quorate.pipeline.puts", 15_000);

    private static Bytes value(long number) {
        return Bytes.utf8(Long.toString(number));
    }

    private static long number(GetResult result) {
        return Long.parseLong(result.kv().orElseThrow().value().text().orElseThrow());
    }

    /** Puts and gets of one key, one after the other, as fast as the pipeline takes them. */
    private static final class Writer implements Runnable {

        private final KvClient client;
        private final AtomicBoolean goOn = new AtomicBoolean(true);
        private final AtomicLong answered = new AtomicLong();
        private final List<CompletableFuture<PutResult>> puts = new ArrayList<>();
        private final List<CompletableFuture<GetResult>> gets = new ArrayList<>();

        Writer(KvClient client) {
            this.client = client;
        }

        @Override
        public void run() {
            try (var pipeline = client.pipeline()) {
                for (long i = 0; i < PUTS_MIN || goOn.get(); i++) {
                    LoadThrottle.pauseIfThrottled();
                    var put = pipeline.put(KEY, value(i));
                    var _ = put.thenRun(answered::incrementAndGet);
                    puts.add(put);
                    if (i % 50 == 0) gets.add(pipeline.get(KEY));
                }
            }
        }

        /** Kills each node in the middle of it, leaders first, and ends it. */
        void runThroughKills(LocalCluster cluster) {
            CompletableFuture<Void> running = CompletableFuture.runAsync(this);
            try {
                List<KvdNode> spared = new ArrayList<>(cluster.nodes());
                while (!spared.isEmpty()) {
                    KvdNode leader = cluster.awaitLeader();
                    KvdNode victim = spared.contains(leader) ? leader : spared.getFirst();
                    spared.remove(victim);
                    awaitProgress(leader);
                    victim.kill();
                    victim.awaitEnd();
                    awaitProgress(cluster.awaitLeader());
                    cluster.start(victim);
                    victim.awaitReady();
                }
            } finally {
                goOn.set(false);
            }
            running.join();
        }

        private void awaitProgress(KvdNode node) {
            long before = answered.get();
            node.await(
                    Duration.ofSeconds(60),
                    "or the pipeline stands still",
                    () -> answered.get() > before + 2_000);
        }
    }

    @Test
    @Timeout(300)
    void numberedWritesAreDoneOnceAndInOrderThoughEachNodeIsKilled() {
        try (var cluster = LocalCluster.started("pipeline-once", 3);
                var plain = LongTimeoutClient.of(cluster.endpoints())) {
            var writer = new Writer(plain.exactlyOnce());
            writer.runThroughKills(cluster);

            long last = 0;
            for (var put : writer.puts) {
                long revision = put.join().header().revision();
                assertTrue(revision > last, revision + " comes after " + last);
                last = revision;
            }
            for (int i = 0; i < writer.gets.size(); i++) {
                // A get that is sent again after a kill may see later puts too.
                long seen = number(writer.gets.get(i).join());
                assertTrue(seen >= 50L * i, "the get after put " + 50L * i + " sees " + seen);
            }
            KeyValue left = plain.get(KEY).kv().orElseThrow();
            assertEquals(value(writer.puts.size() - 1), left.value());
            assertEquals(writer.puts.size(), left.version(), "each put is done once");
        }
    }

    @Test
    @Timeout(300)
    void plainWritesAreDoneInOrderOrUnknownThoughEachNodeIsKilled() throws Exception {
        try (var cluster = LocalCluster.started("pipeline-plain", 3);
                var plain = LongTimeoutClient.of(cluster.endpoints())) {
            var writer = new Writer(plain);
            writer.runThroughKills(cluster);

            long last = 0;
            int unknown = 0;
            for (var put : writer.puts) {
                try {
                    long revision = put.get().header().revision();
                    assertTrue(revision > last, revision + " comes after " + last);
                    last = revision;
                } catch (ExecutionException failed) {
                    var why = (KvException) failed.getCause();
                    assertEquals(OutcomeUnknownException.class, why.getClass(), why.getMessage());
                    unknown++;
                }
            }
            long version = plain.get(KEY).kv().orElseThrow().version();
            int done = writer.puts.size() - unknown;
            assertTrue(version >= done && version <= writer.puts.size(), version + " of " + done);
        }
    }
}
