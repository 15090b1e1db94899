package io.quorate.adapter.rocks;

import java.util.function.LongConsumer;

/**
 * Receives a store's latencies, in nanoseconds, on the thread that did the work: {@code wrote} for
 * writing a batch to the memtables, {@code flushed} for flushing them to disk.
 */
public record StoreListener(LongConsumer wrote, LongConsumer flushed) {

    public static final StoreListener NONE = new StoreListener(_ -> {}, _ -> {});
}
