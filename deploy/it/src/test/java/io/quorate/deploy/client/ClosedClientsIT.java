package io.quorate.deploy.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.UnixOperatingSystemMXBean;

import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.quorate.client.Bytes;
import io.quorate.client.WatchQuery;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.LongTimeoutClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.management.ManagementFactory;
import java.time.Duration;

/** A process that opens and closes clients for years keeps nothing of them. */
@Timeout(240)
final class ClosedClientsIT {

    /** So many fill the pools of memory that all clients of a process share. */
    private static final int BEFORE = 50;

    private static final int CLIENTS = 100;

    private static final int OF_THE_JVM = 5;

    /** The pools take and return memory by such pieces. */
    private static final long PIECE_BYTES = 4 << 20;

    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final Bytes KEY = Bytes.utf8("key");

    /** What this process holds. Other tests' remains may vanish meanwhile. */
    private record Held(long threads, long descriptors, long directBytes) {

        static Held now() {
            var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
            return new Held(
                    Thread.getAllStackTraces().size(),
                    system.getOpenFileDescriptorCount(),
                    PlatformDependent.usedDirectMemory());
        }

        /** Whether there is no more than the JVM's own threads and files explain. */
        boolean isLike(Held earlier) {
            return threads - earlier.threads <= OF_THE_JVM
                    && descriptors - earlier.descriptors <= OF_THE_JVM
                    && directBytes - earlier.directBytes < PIECE_BYTES;
        }
    }

    @Test
    void aHundredClosedClientsLeaveNothing() {
        try (var cluster = LocalCluster.startedWithStableLeader("closed-clients", 3)) {
            for (int i = 0; i < BEFORE; i++) openAndClose(cluster.endpoints());
            Held before = Held.now();
            assertTrue(before.directBytes > 0, "direct memory is not counted");
            for (int i = 0; i < CLIENTS; i++) openAndClose(cluster.endpoints());
            long end = System.nanoTime() + DEADLINE.toNanos();
            while (!Held.now().isLike(before)) {
                assertTrue(System.nanoTime() - end < 0, () -> before + ", now " + Held.now());
            }
        }
    }

    /** Leaves open what the client closes by itself. */
    private static void openAndClose(String endpoints) {
        try (var client = LongTimeoutClient.of(endpoints)) {
            client.put(KEY, KEY);
            client.watch(WatchQuery.key(KEY));
            client.locks().lock(KEY);
            client.pipeline().put(KEY, KEY).join();
        }
    }
}
