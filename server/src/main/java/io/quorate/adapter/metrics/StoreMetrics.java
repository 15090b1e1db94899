package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;
import io.quorate.core.store.StoreStats;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The statistics of all stores together. NaN while none is open. */
final class StoreMetrics {

    private final Meters meters;
    private final Supplier<Optional<StoreStats>> sample;

    private StoreMetrics(Meters meters, Supplier<Optional<StoreStats>> sample) {
        this.meters = meters;
        this.sample = sample;
    }

    static void bindTo(Meters meters, GaugeTables tables, Supplier<Optional<StoreStats>> sample) {
        var store = new StoreMetrics(meters, sample);
        store.gauge(
                "quorate.mvcc.db.total.size.in.bytes",
                "The store's files",
                now -> now.families().stream().mapToLong(StoreStats.Family::fileBytes).sum());
        store.gauge("quorate.store.cache.bytes", "In the store's cache", StoreStats::cacheBytes);
        store.gauge("quorate.store.flushes.running", "Flushes under way", StoreStats::flushes);
        store.gauge(
                "quorate.store.compactions.running",
                "Compactions under way",
                StoreStats::compactions);
        store.gauge(
                "quorate.store.write.stopped",
                "1 while the store takes no writes until flushes and compactions catch up",
                now -> now.isWriteStopped() ? 1 : 0);
        store.gauge(
                "quorate.store.background.errors",
                "Failed flushes and compactions since the store was opened",
                StoreStats::backgroundErrors);
        tables.<StoreStats.Family>of(
                        "quorate.store.",
                        () -> sample.get().map(StoreStats::families).orElse(List.of()),
                        family -> Tags.of("family", family.name()))
                .gauge("keys", "About how many rows the family has", StoreStats.Family::keys)
                .gauge("file.bytes", "The family's files", StoreStats.Family::fileBytes)
                .gauge(
                        "new.files",
                        "Files of a flush that no compaction has merged",
                        StoreStats.Family::newFiles)
                .gauge("memtable.bytes", "Not in files yet", StoreStats.Family::memtableBytes)
                .gauge(
                        "compaction.pending.bytes",
                        "About what compactions have yet to rewrite",
                        StoreStats.Family::compactionPendingBytes);
    }

    private void gauge(String name, String help, ToDoubleFunction<StoreStats> value) {
        meters.gauge(name, help, () -> sample.get().map(value::applyAsDouble).orElse(Double.NaN));
    }
}
