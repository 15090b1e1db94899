package io.quorate.embedded;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.internal.PlatformDependent;
import io.quorate.client.Bytes;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.testkit.process.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.logging.Logger;
import java.util.stream.Stream;

@Timeout(120)
final class EmbeddedNodeTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final Bytes KEY = Bytes.utf8("greeting");

    @TempDir private Path directory;
    private final List<Integer> ports = Stream.generate(FreePorts::take).limit(3).toList();

    @AfterEach
    void releasePorts() {
        ports.forEach(FreePorts::release);
    }

    private EmbeddedNode start(String... more) {
        var flags =
                Stream.of(
                        "--data-dir=" + directory,
                        "--client-listen=127.0.0.1:" + ports.get(0),
                        "--peer-listen=127.0.0.1:" + ports.get(1),
                        "--http-listen=127.0.0.1:" + ports.get(2),
                        "--journal-segment-size=8MiB");
        return EmbeddedNode.start(Stream.concat(flags, Stream.of(more)).toArray(String[]::new));
    }

    private static KvClient clientOf(EmbeddedNode node, Duration timeout) {
        return KvClient.builder()
                .endpoints(List.of(node.endpoint()))
                .options(RequestOptions.defaults().withTimeout(timeout))
                .build();
    }

    private void write() {
        try (var node = start();
                var client = clientOf(node, DEADLINE)) {
            client.exactlyOnce().put(KEY, KEY);
        }
    }

    private void assertHasTheWrite() {
        try (var node = start();
                var client = clientOf(node, DEADLINE)) {
            assertEquals(KEY, client.get(KEY).kv().orElseThrow().value());
        }
    }

    @Test
    void aClosedNodeKeepsItsDataAndLeavesNoThreadAndNoOpenFile() {
        write();
        var before = JvmResources.now();
        assertHasTheWrite();
        before.awaitNoMore();
    }

    @Test
    void itIsReadyUntilItIsClosed() throws InterruptedException {
        var node = start();
        try (node) {
            assertTrue(node.awaitReady(DEADLINE));
            assertFalse(node.stopped().toCompletableFuture().isDone());
        }
        node.close();
        assertEquals(Optional.empty(), node.stopped().toCompletableFuture().join());
        assertFalse(node.awaitReady(Duration.ofDays(1)));
    }

    @Test
    void withoutAMajorityItStartsAndIsNotReady() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var node =
                        start(
                                "--id=n1",
                                "--initial-cluster=n1=127.0.0.1:%d,n2=127.0.0.1:%d"
                                        .formatted(ports.get(1), silent.getLocalPort()))) {
            assertFalse(node.awaitReady(Duration.ofMillis(100)));
        }
    }

    @Test
    void anInterruptedCallerStartsAndClosesIt() {
        write();
        Thread.currentThread().interrupt();
        start().close();
        assertTrue(Thread.interrupted());
        assertHasTheWrite();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--data-dri=x", "--heartbeat=soon", "--help", "--sole-survivor"})
    void aWrongFlagIsNamed(String flag) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> start(flag)).getMessage();
        assertTrue(message.contains(flag.split("=", -1)[0]), message);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aPortInUseIsRefusedAndNothingStaysOpen(int which) throws IOException {
        write();
        var before = JvmResources.now();
        int port = ports.get(which);
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            String message = assertThrows(IllegalStateException.class, this::start).getMessage();
            assertTrue(message.contains(":" + port), message);
        }
        before.awaitNoMore();
        assertHasTheWrite();
    }

    @Test
    void aSecondNodeOnItsDirectoryIsRefusedAndOtherProcessesStayLockedOut() throws IOException {
        try (var _ = start()) {
            String message = assertThrows(IllegalStateException.class, this::start).getMessage();
            assertTrue(message.contains("is in use"), message);
            Object inode = Files.getAttribute(directory.resolve("lock"), "unix:ino");
            assertTrue(Files.readString(Path.of("/proc/locks")).contains(":" + inode + " "));
        }
    }

    /** An interrupt closes the journal's file, and everything with it fails from then on. */
    @Test
    void aFailedDiskHaltsOnlyTheNode() throws InterruptedException {
        write();
        var before = JvmResources.now();
        try (var node = start();
                var client = clientOf(node, Duration.ofSeconds(1))) {
            assertTrue(node.awaitReady(DEADLINE));
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals("journal"))
                    .forEach(Thread::interrupt);
            assertThrows(KvException.class, () -> client.put(KEY, Bytes.EMPTY));
            Optional<Throwable> why = node.stopped().toCompletableFuture().join();
            assertInstanceOf(IOException.class, why.orElseThrow());
        }
        before.awaitNoMore();
        assertHasTheWrite();
    }

    @Test
    void aFlushThatFailsAtTheEndIsReportedAndNothingStaysOpen() throws IOException {
        write();
        var before = JvmResources.now();
        var node = start();
        try (node;
                var client = clientOf(node, DEADLINE)) {
            client.exactlyOnce().put(KEY, KEY);
            Files.move(directory.resolve("store"), directory.resolve("away"));
        }
        assertTrue(node.stopped().toCompletableFuture().join().isPresent());
        before.awaitNoMore();
        Files.move(directory.resolve("away"), directory.resolve("store"));
        assertHasTheWrite();
    }

    @Test
    void aCorruptStoreIsRefusedAndNothingStaysOpen() throws IOException {
        write();
        var before = JvmResources.now();
        flipABitOfEachTable();
        assertThrows(IllegalStateException.class, this::start);
        before.awaitNoMore();
        flipABitOfEachTable();
        assertHasTheWrite();
    }

    private void flipABitOfEachTable() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path table : files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                byte[] bytes = Files.readAllBytes(table);
                bytes[10] ^= 1;
                Files.write(table, bytes);
            }
        }
    }

    @Test
    void theNextNodeTakesTheBuffersOfAClosedOne() {
        long used = 0;
        for (int number = 1; number <= 5; number++) {
            try (var node = start();
                    var client = clientOf(node, DEADLINE)) {
                client.exactlyOnce().put(KEY, Bytes.wrap(new byte[200_000]));
                client.get(KEY);
            }
            if (number == 1) used = PlatformDependent.usedDirectMemory();
        }
        long grown = PlatformDependent.usedDirectMemory() - used;
        assertTrue(used > 0 && grown < 8 << 20, used + " bytes, and " + grown + " more");
    }

    @Test
    void itLeavesTheLoggingAndTheLifeOfItsProgramAlone() throws InterruptedException {
        Logger jdk = Logger.getLogger("");
        var handlers = jdk.getHandlers();
        var others = Thread.getAllStackTraces().keySet();
        try (var node = start("--log-level=trace")) {
            assertTrue(node.awaitReady(DEADLINE));
            assertArrayEquals(handlers, jdk.getHandlers());
            assertEquals(java.util.logging.Level.INFO, jdk.getLevel());
            assertNull(Thread.getDefaultUncaughtExceptionHandler());
            assertNull(
                    ClassLoader.getSystemResource(
                            "META-INF/services/ch.qos.logback.classic.spi.Configurator"));
            assertEquals(
                    List.of(),
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> !others.contains(thread) && !thread.isDaemon())
                            .toList());
        }
    }
}
