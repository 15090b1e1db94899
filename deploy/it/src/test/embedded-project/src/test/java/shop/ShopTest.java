package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.client.Bytes;
import io.quorate.testkit.QuorateCluster;

import org.junit.jupiter.api.Test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

class ShopTest {

    private static final Bytes KEY = Bytes.utf8("order");
    private static final int CLUSTERS = Integer.getInteger("clusters");

    @Test
    void manyClustersTakeNoMoreThreadsAndFilesThanFive() throws IOException {
        Files.writeString(Path.of("class-path"), System.getProperty("java.class.path"));
        for (int number = 1; number <= 5; number++) aWriteOutlivesTheLeader(number);
        int threads = threads();
        int files = files();
        for (int number = 6; number <= CLUSTERS; number++) aWriteOutlivesTheLeader(number);

        // The libraries end their idle threads by timers.
        long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (threads() > threads || files() > files) {
            assertTrue(System.nanoTime() - end < 0, Thread.getAllStackTraces().keySet()::toString);
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        System.out.printf(
                "threads: %d, then %d; open files: %d, then %d%n",
                threads, threads(), files, files());
    }

    private static void aWriteOutlivesTheLeader(int number) {
        long begun = System.nanoTime();
        try (var cluster = QuorateCluster.ofThree()) {
            cluster.client().exactlyOnce().put(KEY, KEY);
            long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
            System.out.printf("cluster %d served after %d ms%n", number, millis);
            cluster.stop(cluster.leader());
            assertEquals(KEY, cluster.client().get(KEY).kv().orElseThrow().value());
        }
    }

    private static int threads() {
        return Thread.getAllStackTraces().size();
    }

    private static int files() {
        return new File("/proc/self/fd").list().length;
    }
}
