package io.quorate.core.raft;

import io.quorate.core.engine.LogId;

import java.util.TreeMap;

/**
 * Unapplied log entries that are only on disk, because they are too many for memory. Only their
 * terms stay in memory, since comparing logs needs the terms (section 5.3). The entries of a term
 * are contiguous, so one number for each term is enough.
 */
final class UnloadedEntries {

    /** Maps each term to the index of its last entry that is only on disk. */
    private final TreeMap<Long, Long> lastIndexes = new TreeMap<>();

    private LogId before;

    UnloadedEntries(LogId before) {
        this.before = before;
    }

    boolean isEmpty() {
        return lastIndexes.isEmpty();
    }

    /** The term and index of the entry just before those that are only on disk. */
    LogId before() {
        return before;
    }

    /** Adds the next entry of the log, which is being evicted from memory. */
    void add(LogId id) {
        lastIndexes.put(id.term(), id.index());
    }

    /** The term of an unloaded (disk-only) entry, or of the entry just before the unloaded ones. */
    long termAt(long index) {
        if (index == before.index()) return before.term();
        for (var last : lastIndexes.entrySet()) {
            if (last.getValue() >= index) return last.getKey();
        }
        throw new IllegalArgumentException(index + " is behind what was unloaded");
    }

    /** Drops the entries up to and including {@code id}. New entries must come after {@code id}. */
    void beginAfter(LogId id) {
        before = id;
        lastIndexes.values().removeIf(last -> last <= id.index());
    }

    /** Drops the entries after this one, as when the log is truncated. */
    void endWith(LogId id) {
        lastIndexes.tailMap(id.term(), false).clear();
        if (id.index() > before.index()) lastIndexes.put(id.term(), id.index());
        else lastIndexes.clear();
    }
}
