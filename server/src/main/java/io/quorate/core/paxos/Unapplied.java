package io.quorate.core.paxos;

import io.quorate.core.engine.Entry;

import java.util.ArrayDeque;

/** Counts the bytes of values, in the order of their slots, until they are applied. */
final class Unapplied {

    private final ArrayDeque<Entry> values = new ArrayDeque<>();
    private long bytes;

    long bytes() {
        return bytes;
    }

    void add(Entry value) {
        values.add(value);
        bytes += value.bytes();
    }

    void removeThrough(long slot) {
        while (!values.isEmpty() && values.peek().index() <= slot) bytes -= values.remove().bytes();
    }
}
