package io.quorate.replica.dynamo.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.EngineValues;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.HardState;
import io.quorate.core.engine.JournalHole;
import io.quorate.core.engine.JournalRecord;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.RecoveredState;
import io.quorate.core.engine.SkippedEntries;
import io.quorate.core.store.MemoryStore;
import io.quorate.replica.dynamo.RingStore;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** What a node has after a crash: the synced entries of its journal, and its flushed store. */
public final class RingDisk {

    public final MemoryStore store;

    private final NavigableMap<Long, Entry> journal = new TreeMap<>();
    private long lastIndex;
    private boolean hasHole;

    public RingDisk(MemoryStore store) {
        this.store = store;
    }

    public RingDisk copy() {
        var copy = new RingDisk(store.reopened());
        copy.journal.putAll(journal);
        copy.lastIndex = lastIndex;
        copy.hasHole = hasHole;
        return copy;
    }

    /** The disk of a node that is restored from this one's flushed store. */
    public RingDisk restored(Ring ring, NodeId node) {
        var restored = new RingDisk(store.reopened());
        assertTrue(RingStore.restore(restored.store, ring, node));
        restored.store.flush();
        restored.lastIndex = RingStore.applied(restored.store).index();
        return restored;
    }

    void sync(JournalRecord record) {
        switch (record) {
            case JournalRecord.Written(List<Entry> entries) -> {
                for (Entry entry : entries) {
                    assertEquals(++lastIndex, entry.index());
                    journal.put(lastIndex, entry);
                }
            }
            case JournalRecord.Rebased(LogId base) -> {
                journal.clear();
                lastIndex = base.index();
            }
            case JournalRecord.Repaired() -> hasHole = false;
            default -> throw new AssertionError("a ring writes " + record);
        }
    }

    void release(long index) {
        assertTrue(index <= RingStore.durable(store).index(), "unflushed entries are released");
        journal.headMap(index, true).clear();
    }

    /** Loses the newest entries, and knows it. */
    void tear(int entries) {
        lastIndex = Math.max(0, lastIndex - entries);
        journal.tailMap(lastIndex, false).clear();
        hasHole = true;
    }

    /** Loses the newest entry, as a crash before its fsync does. */
    public void dropLastEntry() {
        journal.remove(lastIndex--);
    }

    public long lastIndex() {
        return lastIndex;
    }

    public boolean hasHole() {
        return hasHole;
    }

    public List<Entry> entries(long from, long to) {
        return from > to ? List.of() : List.copyOf(journal.subMap(from, true, to, true).values());
    }

    /** With only so many entries loaded, so that the replica must fetch the others. */
    RecoveredState recovered(int loaded) {
        LogId base = RingStore.applied(store);
        long skipped = Math.max(base.index(), lastIndex - loaded);
        List<LogId> ends = skipped > base.index() ? List.of(journal.get(skipped).id()) : List.of();
        return EngineValues.withHole(
                EngineValues.withSkipped(
                        EngineValues.recovered(
                                HardState.NONE,
                                base,
                                entries(skipped + 1, lastIndex),
                                lastIndex >= base.index()),
                        new SkippedEntries(ends, List.of())),
                hasHole ? Optional.of(new JournalHole(0)) : Optional.empty());
    }
}
