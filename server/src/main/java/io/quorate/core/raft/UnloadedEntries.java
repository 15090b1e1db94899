package io.quorate.core.raft;

import io.quorate.core.engine.LogId;

import java.util.TreeMap;

/**
 * A part of the log that is only on disk, because it is not applied yet and too long for memory.
 * Only the terms of its entries are in memory, which the comparison of logs needs (section 5.3).
 * The entries of a term are contiguous, so this takes one number for each term.
 */
final class UnloadedEntries {

    /** The last index of each term, by term. */
    private final TreeMap<Long, Long> lastIndexes = new TreeMap<>();

    /** The entry before this part. */
    private LogId before;

    UnloadedEntries(LogId before) {
        this.before = before;
    }

    boolean isEmpty() {
        return lastIndexes.isEmpty();
    }

    /** The entry before this part, whose term is known too. */
    LogId before() {
        return before;
    }

    /** Adds the next entry of the log, which leaves the memory. */
    void add(LogId id) {
        lastIndexes.put(id.term(), id.index());
    }

    /** The term of an entry of this part, or of the one before it. */
    long termAt(long index) {
        if (index == before.index()) return before.term();
        for (var last : lastIndexes.entrySet()) {
            if (last.getValue() >= index) return last.getKey();
        }
        throw new IllegalArgumentException(index + " is behind what was unloaded");
    }

    /** Drops the entries up to this one. If this part is empty, it will begin after it. */
    void beginAfter(LogId id) {
        before = id;
        lastIndexes.values().removeIf(last -> last <= id.index());
    }

    /** Drops the entries after this one, which is in this part or right before it. */
    void endWith(LogId id) {
        lastIndexes.tailMap(id.term(), false).clear();
        if (id.index() > before.index()) lastIndexes.put(id.term(), id.index());
        else lastIndexes.clear();
    }
}
