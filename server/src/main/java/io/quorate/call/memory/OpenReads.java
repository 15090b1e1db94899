package io.quorate.call.memory;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the long reads of all groups: open views and open sorted ranges. Thread-safe. */
public record OpenReads(AtomicInteger views, AtomicInteger sorts) {

    public OpenReads() {
        this(new AtomicInteger(), new AtomicInteger());
    }
}
