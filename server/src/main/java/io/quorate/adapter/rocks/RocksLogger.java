package io.quorate.adapter.rocks;

import org.rocksdb.InfoLogLevel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;

/**
 * Writes the warnings and errors of one database to the node's log. RocksDB's own log file would
 * keep a buffer and the text of all options in memory, about 150 KiB for each store. Any thread of
 * RocksDB calls it.
 */
final class RocksLogger extends org.rocksdb.Logger {

    private static final Logger LOG = LoggerFactory.getLogger(RocksLogger.class);

    /** RocksDB says this of each sound table whose checksums it verifies, as for a backup. */
    private static final List<String> HARMLESS =
            List.of("Tail prefetch size", "opened without unique ID to verify");

    /** The log limits the rate of each format, so no store's warnings hide another one's error. */
    private final String warningFormat;

    private final String errorFormat;

    RocksLogger(Path directory) {
        super(InfoLogLevel.WARN_LEVEL);
        warningFormat = "RocksDB in " + directory + " warns: {}";
        errorFormat = "RocksDB in " + directory + " failed: {}";
    }

    @Override
    protected void log(InfoLogLevel level, String message) {
        if (HARMLESS.stream().anyMatch(message::contains)) return;
        if (level == InfoLogLevel.WARN_LEVEL) LOG.warn(warningFormat, message);
        else if (level != InfoLogLevel.HEADER_LEVEL) LOG.error(errorFormat, message);
    }
}
