package io.quorate.boot;

import io.netty.channel.EventLoop;
import io.quorate.adapter.metrics.CallsSample;
import io.quorate.adapter.metrics.DiskSample;
import io.quorate.adapter.metrics.LatencyHistogram;
import io.quorate.adapter.metrics.NodeMetrics;
import io.quorate.adapter.rocks.StoreListener;
import io.quorate.api.admin.JournalStats;
import io.quorate.auth.AccessControl;
import io.quorate.auth.audit.AuditFile;
import io.quorate.call.RecentLoad;
import io.quorate.call.memory.CallMemory;

import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Passes statistics from other adapters to the metrics, as adapters do not know each other. */
final class MetricsWiring {

    private MetricsWiring() {}

    static StoreListener store(NodeMetrics metrics) {
        return new StoreListener(metrics.disk()::committed, metrics.disk()::flushed);
    }

    static CallsSample calls(CallMemory.Stats now) {
        return new CallsSample(now.open(), now.requestBytes(), now.responseBytes(), now.views());
    }

    /** The totals of a node's load since its start. */
    static RecentLoad.Load load(NodeMetrics metrics) {
        return new RecentLoad.Load(
                operations(metrics.calls().readHistogram()),
                operations(metrics.calls().writeHistogram()),
                operations(metrics.disk().syncHistogram()));
    }

    private static RecentLoad.Operations operations(LatencyHistogram histogram) {
        return new RecentLoad.Operations(histogram.count(), histogram.buckets());
    }

    /** Samples the load at whole periods of the wall clock, so that all members do so together. */
    static void sampleLoad(NodeMetrics metrics, RecentLoad history, EventLoop loop) {
        long periodMillis = RecentLoad.PERIOD.toMillis();
        var _ =
                loop.scheduleAtFixedRate(
                        () -> history.sample(System.nanoTime(), load(metrics)),
                        periodMillis - System.currentTimeMillis() % periodMillis,
                        periodMillis,
                        TimeUnit.MILLISECONDS);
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
