package io.quorate.client;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client's logger, for work that no caller waits for. */
final class Log {

    private static final Logger LOG = LoggerFactory.getLogger("io.quorate.client");

    private Log() {}

    /** Logs a message, in which each {@code {}} is replaced by the next of the values. */
    static void info(String words, Object... values) {
        LOG.info(words, values);
    }

    static void warn(String words) {
        LOG.warn(words);
    }

    static void warn(String words, Throwable why) {
        LOG.warn(words, why);
    }
}
