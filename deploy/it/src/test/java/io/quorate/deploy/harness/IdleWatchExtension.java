package io.quorate.deploy.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.client.WatchQuery;
import io.quorate.fake.TcpProxy;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A test in which nothing happens for a minute: long enough for a node to refuse a client that
 * pings too often. It has a node of its own, and runs beside the tests of a class that takes about
 * as long, so that the build does not wait for it.
 */
public final class IdleWatchExtension implements BeforeAllCallback, AfterAllCallback {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration NAT_IDLE_TIMEOUT = Duration.ofSeconds(25);
    private static final Bytes KEY = Bytes.utf8("quiet");

    private final FutureTask<Void> test =
            new FutureTask<>(IdleWatchExtension::aSilentWatchKeepsItsConnection, null);

    /** Only the client's pings keep the gateway from forgetting, and the node must allow them. */
    private static void aSilentWatchKeepsItsConnection() {
        try (var cluster = LocalCluster.of("idle-minute", 1);
                var nat = TcpProxy.withIdleTimeout(cluster.endpoints(), NAT_IDLE_TIMEOUT)) {
            KvdNode node = cluster.node("n1");
            cluster.start(node, "--advertise-client", nat.address());
            node.awaitReady();
            var query = WatchQuery.key(KEY).withProgress(WatchQuery.PROGRESS_MAX);
            try (var client = LongTimeoutClient.of(nat.address());
                    var watch = client.watch(query)) {
                watch.next();

                assertEquals(Optional.empty(), watch.poll(MINUTE), "the watch stays silent");

                long revision = client.put(KEY, KEY).header().revision();
                assertEquals(revision, watch.poll(MINUTE).orElseThrow().revision());
                assertTrue(nat.hasConnectionOlderThan(MINUTE), "the watch has kept its connection");
            }
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Thread.ofPlatform().name("idle-minute").daemon().start(test);
    }

    @Override
    public void afterAll(ExtensionContext context)
            throws ExecutionException, InterruptedException, TimeoutException {
        test.get(10, TimeUnit.MINUTES);
    }
}
