package io.quorate.boot;

import io.quorate.core.engine.GroupId;

import org.slf4j.Logger;

/**
 * Logs lines that begin with the number of their group, unless that is 1. A group has no logger of
 * its own, because the logging library would keep it after the group has ended.
 */
final class GroupLines {

    private final Logger log;
    private final String prefix;

    GroupLines(Logger log, GroupId group) {
        this.log = log;
        this.prefix = group.isFirst() ? "" : "group=" + group.value() + " ";
    }

    void debug(String line, Object... facts) {
        log.debug(prefix + line, facts);
    }

    void info(String line, Object... facts) {
        log.info(prefix + line, facts);
    }

    void warn(String line, Object... facts) {
        log.warn(prefix + line, facts);
    }

    void error(String line, Object... facts) {
        log.error(prefix + line, facts);
    }
}
