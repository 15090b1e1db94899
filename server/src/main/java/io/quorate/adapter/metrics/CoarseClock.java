package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Clock;

/**
 * A clock for Micrometer whose wall time moves only at {@link #update}. A timer reads the wall time
 * twice for each sample, only to age its maximum by minutes. Thread-safe.
 */
final class CoarseClock implements Clock {

    private volatile long wallMillis = System.currentTimeMillis();

    void update() {
        wallMillis = System.currentTimeMillis();
    }

    @Override
    public long wallTime() {
        return wallMillis;
    }

    @Override
    public long monotonicTime() {
        return System.nanoTime();
    }
}
