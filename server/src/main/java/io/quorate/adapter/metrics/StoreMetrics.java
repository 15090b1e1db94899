package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Tags;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The statistics of all stores together. NaN while none is open. */
final class StoreMetrics {

    private final Meters meters;
    private final Supplier<Optional<StoreReading>> reading;

    private StoreMetrics(Meters meters, Supplier<Optional<StoreReading>> reading) {
        this.meters = meters;
        this.reading = reading;
    }

    static void bindTo(Meters meters, Tables tables, Supplier<Optional<StoreReading>> reading) {
        var store = new StoreMetrics(meters, reading);
        store.gauge(
                "quorate.mvcc.db.total.size.in.bytes",
                "The store's files",
                now -> now.families().stream().mapToLong(StoreReading.Family::fileBytes).sum());
        store.gauge("quorate.store.cache.bytes", "In the store's cache", StoreReading::cacheBytes);
        store.gauge("quorate.store.flushes.running", "Flushes under way", StoreReading::flushes);
        store.gauge(
                "quorate.store.compactions.running",
                "Compactions under way",
                StoreReading::compactions);
        store.gauge(
                "quorate.store.write.stopped",
                "1 while the store takes no writes until flushes and compactions catch up",
                now -> now.isWriteStopped() ? 1 : 0);
        store.gauge(
                "quorate.store.background.errors",
                "Failed flushes and compactions since the store was opened",
                StoreReading::backgroundErrors);
        tables.<StoreReading.Family>of(
                        "quorate.store.",
                        () -> reading.get().map(StoreReading::families).orElse(List.of()),
                        family -> Tags.of("family", family.name()))
                .gauge("keys", "About how many rows the family has", StoreReading.Family::keys)
                .gauge("file.bytes", "The family's files", StoreReading.Family::fileBytes)
                .gauge(
                        "new.files",
                        "Files of a flush that no compaction has merged",
                        StoreReading.Family::newFiles)
                .gauge("memtable.bytes", "Not in files yet", StoreReading.Family::memtableBytes)
                .gauge(
                        "compaction.pending.bytes",
                        "About what compactions have yet to rewrite",
                        StoreReading.Family::compactionPendingBytes);
    }

    private void gauge(String name, String help, ToDoubleFunction<StoreReading> value) {
        meters.gauge(name, help, () -> reading.get().map(value::applyAsDouble).orElse(Double.NaN));
    }
}
