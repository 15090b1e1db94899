package io.quorate.boot.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;

import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Formats events and queues their lines, without ever waiting. Any thread may use it. */
final class LogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

    /**
     * The packages that handle input from outside the process. Their warnings and errors are
     * rate-limited, so that such input cannot flood the log.
     */
    private static final List<String> EXPOSED_PACKAGES =
            Stream.of("adapter", "transport", "peer", "call", "auth", "api")
                    .map(name -> Logging.PROJECT_PACKAGE + "." + name + ".")
                    .toList();

    /** The queue's size: a few thousand lines. Even a startup with many groups writes fewer. */
    static final int QUEUE_BYTES_MAX = 512 << 10;

    private final LogLayout layout = new LogLayout();
    private final LogRateLimiter limiter = new LogRateLimiter();
    private final LogQueue queue;

    LogAppender(OutputStream out) {
        this.queue = LogQueue.start(out, QUEUE_BYTES_MAX, this::gapLine);
    }

    LogQueue queue() {
        return queue;
    }

    LogRateLimiter limiter() {
        return limiter;
    }

    @Override
    protected void append(ILoggingEvent event) {
        OptionalLong suppressed =
                limitedKind(event)
                        .map(kind -> limiter.admit(kind, System.nanoTime()))
                        .orElse(OptionalLong.of(0));
        if (suppressed.isEmpty()) return;
        String line = layout.doLayout(event);
        if (suppressed.getAsLong() > 0) {
            line = line.stripTrailing() + " suppressed=" + suppressed.getAsLong() + "\n";
        }
        queue.add(line.getBytes(UTF_8));
    }

    /**
     * The rate limiter's key for a log event; empty if the event is not limited. Two kinds of
     * events are limited, because outsiders can trigger them: messages from libraries, and warnings
     * from packages that handle outside input. Libraries' texts vary freely, so the key for a
     * library message is just the logger's name.
     */
    private static Optional<String> limitedKind(ILoggingEvent event) {
        String logger = event.getLoggerName();
        if (!logger.startsWith(Logging.PROJECT_PACKAGE)) return Optional.of(logger);
        boolean isLimited =
                event.getLevel().isGreaterOrEqual(Level.WARN)
                        && EXPOSED_PACKAGES.stream().anyMatch(logger::startsWith);
        return isLimited ? Optional.of(logger + " " + event.getMessage()) : Optional.empty();
    }

    private byte[] gapLine(long lines) {
        var event = new LoggingEvent();
        event.setInstant(Instant.now());
        event.setLevel(Level.WARN);
        event.setLoggerName(LogQueue.class.getName());
        event.setMessage("standard error was not read in time: dropped=" + lines);
        return layout.doLayout(event).getBytes(UTF_8);
    }
}
