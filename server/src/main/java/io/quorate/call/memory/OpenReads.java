package io.quorate.call.memory;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the long reads of all groups. Thread-safe.
 *
 * @param views the open views
 * @param sorts the open sorted ranges
 */
public record OpenReads(AtomicInteger views, AtomicInteger sorts) {

    public OpenReads() {
        this(new AtomicInteger(), new AtomicInteger());
    }
}
