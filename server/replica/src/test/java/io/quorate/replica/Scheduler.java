package io.quorate.replica;

import java.util.Arrays;

/**
 * The event queue of virtual time. Events run by time, and at equal times in the order in which
 * they were scheduled. A binary heap over arrays, since it holds every event of a run.
 */
public final class Scheduler {

    private static final int CAPACITY_MIN = 1 << 10;

    private long[] times = new long[CAPACITY_MIN];
    private long[] orders = new long[CAPACITY_MIN];
    private Runnable[] events = new Runnable[CAPACITY_MIN];
    private int size;
    private long nowNanos;
    private long lastOrder;
    private long happened;

    /** The time, in nanoseconds since the run began. */
    public long nowNanos() {
        return nowNanos;
    }

    /** How many events have happened. */
    public long happened() {
        return happened;
    }

    /** How many events are to come. */
    public int waiting() {
        return size;
    }

    /** Has something happen after a time. */
    public void after(long nanos, Runnable event) {
        at(nowNanos + Math.max(0, nanos), event);
    }

    /** Has something happen at a time, or now if it has passed. */
    public void at(long timeNanos, Runnable event) {
        if (size == times.length) grow();
        long time = Math.max(timeNanos, nowNanos);
        long order = ++lastOrder;
        int hole = size++;
        while (hole > 0) {
            int parent = (hole - 1) >>> 1;
            if (times[parent] <= time) break;
            move(parent, hole);
            hole = parent;
        }
        times[hole] = time;
        orders[hole] = order;
        events[hole] = event;
    }

    private void grow() {
        times = Arrays.copyOf(times, 2 * size);
        orders = Arrays.copyOf(orders, 2 * size);
        events = Arrays.copyOf(events, 2 * size);
    }

    private void move(int from, int to) {
        times[to] = times[from];
        orders[to] = orders[from];
        events[to] = events[from];
    }

    /** Lets the next event happen. Answers whether there was one. */
    public boolean next() {
        if (size == 0) return false;
        nowNanos = times[0];
        Runnable event = events[0];
        removeFirst();
        happened++;
        event.run();
        return true;
    }

    /** Lets the next event happen, unless it comes after a time. Then that time comes instead. */
    public boolean nextUntil(long endNanos) {
        if (size > 0 && times[0] <= endNanos) return next();
        nowNanos = endNanos;
        return false;
    }

    private void removeFirst() {
        size--;
        long time = times[size];
        long order = orders[size];
        Runnable last = events[size];
        events[size] = null;
        if (size == 0) return;
        int hole = 0;
        while (true) {
            int child = 2 * hole + 1;
            if (child >= size) break;
            if (child + 1 < size && isBefore(child + 1, times[child], orders[child])) child++;
            if (!isBefore(child, time, order)) break;
            move(child, hole);
            hole = child;
        }
        times[hole] = time;
        orders[hole] = order;
        events[hole] = last;
    }

    private boolean isBefore(int at, long time, long order) {
        return times[at] < time || (times[at] == time && orders[at] < order);
    }
}
