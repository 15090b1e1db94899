package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The statistics of all stores together. NaN while none is open. */
final class StoreMetrics {

    private final Meters meters;
    private final Supplier<Optional<StoreSample>> sample;

    private StoreMetrics(Meters meters, Supplier<Optional<StoreSample>> sample) {
        this.meters = meters;
        this.sample = sample;
    }

    static void bindTo(Meters meters, GaugeTables tables, Supplier<Optional<StoreSample>> sample) {
        var store = new StoreMetrics(meters, sample);
        store.gauge(
                "quorate.mvcc.db.total.size.in.bytes",
                "The store's files",
                now -> now.families().stream().mapToLong(StoreSample.Family::fileBytes).sum());
        store.gauge("quorate.store.cache.bytes", "In the store's cache", StoreSample::cacheBytes);
        store.gauge("quorate.store.flushes.running", "Flushes under way", StoreSample::flushes);
        store.gauge(
                "quorate.store.compactions.running",
                "Compactions under way",
                StoreSample::compactions);
        store.gauge(
                "quorate.store.write.stopped",
                "1 while the store takes no writes until flushes and compactions catch up",
                now -> now.isWriteStopped() ? 1 : 0);
        store.gauge(
                "quorate.store.background.errors",
                "Failed flushes and compactions since the store was opened",
                StoreSample::backgroundErrors);
        tables.<StoreSample.Family>of(
                        "quorate.store.",
                        () -> sample.get().map(StoreSample::families).orElse(List.of()),
                        family -> Tags.of("family", family.name()))
                .gauge("keys", "About how many rows the family has", StoreSample.Family::keys)
                .gauge("file.bytes", "The family's files", StoreSample.Family::fileBytes)
                .gauge(
                        "new.files",
                        "Files of a flush that no compaction has merged",
                        StoreSample.Family::newFiles)
                .gauge("memtable.bytes", "Not in files yet", StoreSample.Family::memtableBytes)
                .gauge(
                        "compaction.pending.bytes",
                        "About what compactions have yet to rewrite",
                        StoreSample.Family::compactionPendingBytes);
    }

    private void gauge(String name, String help, ToDoubleFunction<StoreSample> value) {
        meters.gauge(name, help, () -> sample.get().map(value::applyAsDouble).orElse(Double.NaN));
    }
}
