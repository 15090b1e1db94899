package io.quorate.core.paxos.slot;

import io.quorate.core.engine.Entry;

import java.util.ArrayDeque;

/** Tracks the total size of the values that are not applied yet. Add values in slot order. */
public final class UnappliedBytes {

    private final ArrayDeque<Entry> values = new ArrayDeque<>();
    private long bytes;

    public long bytes() {
        return bytes;
    }

    public void add(Entry value) {
        values.add(value);
        bytes += value.bytes();
    }

    public void removeThrough(long slot) {
        while (!values.isEmpty() && values.peek().index() <= slot) bytes -= values.remove().bytes();
    }
}
