package io.quorate.adapter.rocks;

import java.util.function.LongConsumer;

/**
 * Receives a store's latencies, in nanoseconds, on the thread that did the work.
 *
 * @param wrote gets the time to write a batch to the memtables
 * @param flushed gets the time to flush the memtables to the disk
 */
public record StoreListener(LongConsumer wrote, LongConsumer flushed) {

    public static final StoreListener NONE = new StoreListener(_ -> {}, _ -> {});
}
