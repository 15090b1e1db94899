package io.quorate.call.memory;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts this node's open store snapshots and open sorted range reads. Thread-safe. */
public record OpenReads(AtomicInteger views, AtomicInteger sorts) {

    public OpenReads() {
        this(new AtomicInteger(), new AtomicInteger());
    }
}
