package io.quorate.client.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client's logger, for work that no caller waits for. */
public final class Log {

    private static final Logger LOG = LoggerFactory.getLogger("io.quorate.client");

    private Log() {}

    /** Logs a message, in which each {@code {}} is replaced by the next of the values. */
    public static void info(String words, Object... values) {
        LOG.info(words, values);
    }

    public static void warn(String words) {
        LOG.warn(words);
    }

    public static void warn(String words, Throwable why) {
        LOG.warn(words, why);
    }
}
