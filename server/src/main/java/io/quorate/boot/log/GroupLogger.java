package io.quorate.boot.log;

import io.quorate.core.engine.GroupId;

import org.slf4j.Logger;

/**
 * Prefixes log lines with their group's number, except for group 1. Groups share a logger, because
 * the logging library would never free the logger of a deleted group.
 */
record GroupLogger(Logger log, String prefix) {

    GroupLogger(Logger log, GroupId group) {
        this(log, group.isFirst() ? "" : "group=" + group.value() + " ");
    }

    void debug(String line, Object... arguments) {
        log.debug(prefix + line, arguments);
    }

    void info(String line, Object... arguments) {
        log.info(prefix + line, arguments);
    }

    void warn(String line, Object... arguments) {
        log.warn(prefix + line, arguments);
    }

    void error(String line, Object... arguments) {
        log.error(prefix + line, arguments);
    }
}
