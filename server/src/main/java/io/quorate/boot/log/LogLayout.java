package io.quorate.boot.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.core.LayoutBase;

import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Formats each event as one line: UTC time, level, thread, class, message with key=value facts, and
 * exception. Characters that would break the line or control a terminal become blanks.
 */
public final class LogLayout extends LayoutBase<ILoggingEvent> {

    /** How many frames of a stack trace are logged, from the top. */
    private static final int FRAMES_MAX = 32;

    /** The longest logged message. Limited, as a message may quote an unauthenticated caller. */
    private static final int MESSAGE_CHARS_MAX = 8 << 10;

    /** How many exceptions of a chain of causes are logged. */
    private static final int CAUSES_MAX = 8;

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    @Override
    public String doLayout(ILoggingEvent event) {
        var line = new StringBuilder(160);
        TIME.formatTo(event.getInstant(), line);
        String level = event.getLevel().toString();
        line.append(' ').append(level).append(" ".repeat(Math.max(1, 6 - level.length())));
        line.append(event.getThreadName()).append(' ');
        String logger = event.getLoggerName();
        line.append(logger, logger.lastIndexOf('.') + 1, logger.length()).append(' ');
        appendShortened(line, String.valueOf(event.getFormattedMessage()));
        appendThrown(line, event.getThrowableProxy());
        for (int i = 0; i < line.length(); i++) {
            if (Character.isISOControl(line.charAt(i))) line.setCharAt(i, ' ');
        }
        return line.append('\n').toString();
    }

    private static void appendShortened(StringBuilder line, String message) {
        line.append(message, 0, Math.min(message.length(), MESSAGE_CHARS_MAX));
        if (message.length() > MESSAGE_CHARS_MAX) line.append("...");
    }

    private static void appendThrown(StringBuilder line, IThrowableProxy thrown) {
        IThrowableProxy cause = thrown;
        for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
            line.append(i == 0 ? " | " : " | caused by ").append(cause.getClassName());
            if (cause.getMessage() != null) appendShortened(line, ": " + cause.getMessage());
            StackTraceElementProxy[] frames = cause.getStackTraceElementProxyArray();
            int shown = Math.min(frames.length - cause.getCommonFrames(), FRAMES_MAX);
            for (int f = 0; f < shown; f++) line.append(' ').append(frames[f].getSTEAsString());
            cause = cause.getCause();
        }
    }
}
