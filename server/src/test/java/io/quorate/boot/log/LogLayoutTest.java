package io.quorate.boot.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;

import io.quorate.boot.config.KvdConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

import java.time.Instant;

@Isolated
class LogLayoutTest {

    @Test
    void aLineHasTimeLevelSourceAndMessage() {
        assertEquals(
                "2026-11-21T05:08:12.005Z INFO  loop-1 Main started node=n1\n",
                line(Level.INFO, "started node={}", null, "n1"));
    }

    @Test
    void nothingFromOutsideBreaksTheLine() {
        String line = line(Level.WARN, "key={}", null, "a\r\n2026 INFO forged\u001b[31m\u0085");
        assertEquals(
                "2026-11-21T05:08:12.005Z WARN  loop-1 Main key=a  2026 INFO forged [31m \n", line);
    }

    @Test
    void whatWasThrownIsOnTheSameLineWithItsCauses() {
        var thrown = new IllegalStateException("one\ntwo", new RuntimeException("deep"));
        String line = line(Level.ERROR, "failed", thrown);
        assertEquals(line.length() - 1, line.indexOf('\n'));
        assertTrue(line.contains("failed | java.lang.IllegalStateException: one two at "), line);
        assertTrue(line.contains(" | caused by java.lang.RuntimeException: deep"), line);
        assertTrue(line.contains("LogLayoutTest"), line);
    }

    @Test
    void ourLevelIsTheSettingsAndThatOfLibrariesIsWarn() {
        var ours = LoggerFactory.getLogger("io.quorate.boot.Example");
        Logging.start(KvdConfig.LogLevel.TRACE);
        assertTrue(ours.isTraceEnabled());
        Logging.start(KvdConfig.LogLevel.ERROR);
        assertTrue(!ours.isWarnEnabled() && ours.isErrorEnabled());
        Logging.start(KvdConfig.LogLevel.INFO);
        assertTrue(ours.isInfoEnabled() && !ours.isDebugEnabled());
        var theirs = LoggerFactory.getLogger("io.netty.Example");
        assertTrue(theirs.isWarnEnabled() && !theirs.isInfoEnabled());
    }

    /** The name of a stopped container has none, and a link tries ten times a second. */
    @Test
    void aPeersNameWithoutAnAddressPrintsNoStackTraces() throws ClassNotFoundException {
        Logging.start(KvdConfig.LogLevel.INFO);
        String channels = Class.forName("io.grpc.internal.ManagedChannelImpl").getName();
        assertEquals(
                java.util.logging.Level.SEVERE,
                java.util.logging.Logger.getLogger(channels).getLevel());
    }

    private static String line(Level level, String message, Throwable thrown, Object... facts) {
        var logger = new LoggerContext().getLogger("io.quorate.boot.Main");
        var event =
                new LoggingEvent(LogLayout.class.getName(), logger, level, message, thrown, facts);
        event.setThreadName("loop-1");
        event.setInstant(Instant.parse("2026-11-21T05:08:12.005Z"));
        return new LogLayout().doLayout(event);
    }
}
