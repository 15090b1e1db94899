package io.quorate.adapter.rocks;

import org.rocksdb.InfoLogLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;

/**
 * Writes the warnings and errors of one database to the node's log. RocksDB's own log file would
 * keep a buffer and the text of all options in memory, about 150 KiB for each store. Any thread of
 * RocksDB calls it.
 */
final class RocksLogger extends org.rocksdb.Logger {

    private static final Logger LOG = LoggerFactory.getLogger(RocksLogger.class);

    private final Path directory;

    RocksLogger(Path directory) {
        super(InfoLogLevel.WARN_LEVEL);
        this.directory = directory;
    }

    @Override
    protected void log(InfoLogLevel level, String message) {
        if (level == InfoLogLevel.WARN_LEVEL) LOG.warn("RocksDB in {}: {}", directory, message);
        else if (level != InfoLogLevel.HEADER_LEVEL)
            LOG.error("RocksDB in {}: {}", directory, message);
    }
}
