package io.quorate.boot.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated
class LogAppenderTest {

    private static final String BOOT = "io.quorate.boot.Node";

    private final CompletableFuture<Void> writes = new CompletableFuture<>();
    private final CompletableFuture<Void> reads = new CompletableFuture<>();

    /** As a pipe: a write waits until the reader goes on. */
    private final ByteArrayOutputStream pipe =
            new ByteArrayOutputStream() {
                @Override
                public void write(byte[] bytes, int offset, int length) {
                    writes.complete(null);
                    reads.join();
                    super.write(bytes, offset, length);
                }
            };

    private final LogAppender appender = new LogAppender(pipe);

    private void log(String logger, Level level, String message, Object... facts) {
        var event = new LoggingEvent();
        event.setInstant(Instant.EPOCH);
        event.setLoggerName(logger);
        event.setLevel(level);
        event.setMessage(message);
        event.setArgumentArray(facts);
        appender.append(event);
    }

    private List<String> lines() {
        reads.complete(null);
        assertTrue(appender.queue().flush(Duration.ofSeconds(30)));
        return pipe.toString(UTF_8).lines().toList();
    }

    /** etcd-io/etcd#22326. */
    @Test
    void withoutAReaderTheOldestLinesAreDroppedAndCountedAndTheLastOneIsKept() {
        log(BOOT, Level.INFO, "first");
        writes.join();
        for (int i = 0; i < 1_000; i++) log(BOOT, Level.INFO, "{}", "x".repeat(1_000));
        log(BOOT, Level.ERROR, "halted");
        assertFalse(appender.queue().flush(Duration.ofMillis(1)), "an exit does not wait for ever");

        long dropped = appender.queue().dropped();
        List<String> lines = lines();
        assertTrue(lines.getFirst().endsWith("first"));
        assertTrue(lines.get(1).endsWith("not read in time: dropped=" + dropped), lines.get(1));
        assertTrue(lines.getLast().endsWith("halted"));
        assertEquals(1_002, lines.size() - 1 + dropped);
        assertTrue(pipe.size() < LogAppender.QUEUE_BYTES_MAX + 1_000);
    }

    @Test
    void anInterruptedThreadStillWaitsForItsLastLine() {
        log(BOOT, Level.ERROR, "halted");
        writes.join();
        Thread halting = Thread.currentThread();
        Thread.startVirtualThread(() -> {
            while (halting.getState() != Thread.State.TIMED_WAITING) Thread.yield();
            reads.complete(null);
        });

        halting.interrupt();
        assertTrue(appender.queue().flush(Duration.ofSeconds(30)));
        assertTrue(Thread.interrupted());
        assertTrue(pipe.toString(UTF_8).endsWith("halted\n"));
    }

    /** etcd-io/etcd#12779. */
    @Test
    void eachKindOfLineThatOutsidersCanCauseHasARateOfItsOwn() {
        for (int i = 0; i < 50; i++) {
            log("io.netty.Pipeline", Level.WARN, "connection " + i + " failed");
            log("io.quorate.peer.PeerService", Level.WARN, "hello {} refused", i);
            log("io.quorate.peer.PeerService", Level.WARN, "malformed {}", i);
            log(BOOT, Level.WARN, "group={} is damaged", i);
        }
        assertEquals(50 + 3 * LogRateLimiter.LINES_MAX, lines().size());
        assertEquals(3 * (50 - LogRateLimiter.LINES_MAX), appender.limiter().suppressed());
    }

    @Test
    void theFirstLineOfTheNextPeriodSaysHowManyWereLeftOut() {
        var limiter = new LogRateLimiter();
        for (int i = 0; i < LogRateLimiter.LINES_MAX + 6; i++) limiter.admit("kind", i);
        assertEquals(OptionalLong.empty(), limiter.admit("kind", LogRateLimiter.PERIOD_NANOS - 1));
        assertEquals(OptionalLong.of(7), limiter.admit("kind", LogRateLimiter.PERIOD_NANOS));
        assertEquals(OptionalLong.of(0), limiter.admit("kind", LogRateLimiter.PERIOD_NANOS));
    }

    @Test
    void anOutsiderDoesNotChooseTheLengthOfALine() {
        log("io.quorate.peer.PeerService", Level.WARN, "{}", "x".repeat(1 << 20));
        assertTrue(lines().getFirst().length() < 10_000);
    }

    @Test
    void grpcLinesFromJdkLoggingUseTheSameAppender() {
        var _ = LoggerFactory.getILoggerFactory();
        // A test that ran kvctl in this process has turned gRPC's logs off.
        java.util.logging.Logger.getLogger("io.grpc").setLevel(null);
        var jdk = java.util.logging.Logger.getLogger("io.grpc.LogAppenderTest");
        assertFalse(jdk.isLoggable(java.util.logging.Level.INFO));
        long before = Logging.linesSuppressed();
        for (int i = 0; i <= LogRateLimiter.LINES_MAX; i++) jdk.warning("a line of a test");
        assertTrue(Logging.linesSuppressed() > before);
    }
}
