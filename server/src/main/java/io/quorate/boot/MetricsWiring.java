package io.quorate.boot;

import io.quorate.adapter.metrics.CallsSample;
import io.quorate.adapter.metrics.DiskSample;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.api.admin.JournalStats;
import io.quorate.auth.AccessControl;
import io.quorate.auth.audit.AuditFile;
import io.quorate.call.memory.CallMemory;

import java.io.File;
import java.nio.file.Path;
import java.util.Optional;

/** Passes statistics from other adapters to the metrics, as adapters do not know each other. */
final class MetricsWiring {

    private MetricsWiring() {}

    static StoreListener store(NodeMetrics metrics) {
        return new StoreListener(metrics.disk()::committed, metrics.disk()::flushed);
    }

    static CallsSample calls(CallMemory.Stats now) {
        return new CallsSample(now.open(), now.requestBytes(), now.responseBytes(), now.views());
    }

    static void watchUsers(NodeMetrics metrics, AccessControl access, Optional<AuditFile> audit) {
        metrics.watchUsers(
                access::areUsersOn, access.sync()::isTooStale, access.passwords()::hashes);
        metrics.watchAudit(
                () -> audit.isPresent() && !audit.get().isWritable(),
                () -> audit.map(AuditFile::lost).orElse(0L));
    }

    /** The free and total bytes are 0 if the file system does not report them. */
    static DiskSample disk(JournalStats journal, Path dataDir) {
        File disk = dataDir.toFile();
        return new DiskSample(
                journal.firstIndex(), journal.bytes(), disk.getUsableSpace(), disk.getTotalSpace());
    }
}
