package io.quorate.boot.storage;

import io.quorate.core.command.ClusterVersion;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Raises the format number in the file {@code identity} when the cluster version rises. An older
 * release then refuses the data directory with an error message. Called on the event loop; a
 * background thread writes the file.
 */
public final class FormatRaiser implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FormatRaiser.class);

    /** The delay before a failed write of the identity file is retried. */
    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Path dataDir;
    private volatile int written = IdentityFile.formatOf(ClusterVersion.FIRST);
    private int tried = written;
    private long triedNanos;
    private boolean isClosed;

    FormatRaiser(Path dataDir) {
        this.dataDir = dataDir;
    }

    /** Upgrades the data directory's format in the background, if the cluster version needs it. */
    public void follow(long nowNanos, int clusterVersion) {
        int format = IdentityFile.formatOf(clusterVersion);
        if (format <= written || (format == tried && nowNanos - triedNanos < RETRY_NANOS)) return;
        tried = format;
        triedNanos = nowNanos;
        Thread.ofPlatform().name("format").daemon().start(() -> write(format));
    }

    private synchronized void write(int format) {
        if (isClosed) return;
        try {
            IdentityFile.raiseFormat(dataDir, format);
            written = Math.max(written, format);
        } catch (IOException refused) {
            LOG.warn(
                    "cannot write the file '{}', and tries again: {}",
                    IdentityFile.FILE,
                    refused.toString());
        }
    }

    /** Stops further writes, because the lock on the data directory is about to be released. */
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
