package io.quorate.adapter.grpc.memory;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The long reads of all groups. Any thread may count.
 *
 * @param views the open views
 * @param sorts the open sorted ranges
 */
public record OpenReads(AtomicInteger views, AtomicInteger sorts) {

    public OpenReads() {
        this(new AtomicInteger(), new AtomicInteger());
    }
}
