package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;
import io.quorate.core.causal.Ring;
import io.quorate.core.engine.Durable;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Hole;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Promise;
import io.quorate.core.engine.Recovered;
import io.quorate.core.engine.Skipped;
import io.quorate.core.store.MemoryStore;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** What a node has after a crash: the synced entries of its journal, and its flushed store. */
final class RingDisk {

    final MemoryStore store;

    private final NavigableMap<Long, Entry> journal = new TreeMap<>();
    private long lastIndex;
    private boolean hasHole;

    RingDisk(MemoryStore store) {
        this.store = store;
    }

    RingDisk copy() {
        var copy = new RingDisk(store.reopened());
        copy.journal.putAll(journal);
        copy.lastIndex = lastIndex;
        copy.hasHole = hasHole;
        return copy;
    }

    /** The disk of a node that is restored from this one's flushed store. */
    RingDisk restored(Ring ring, NodeId node) {
        var restored = new RingDisk(store.reopened());
        assertTrue(RingStore.restore(restored.store, ring, node));
        restored.store.flush();
        restored.lastIndex = RingStore.applied(restored.store).index();
        return restored;
    }

    void force(Durable record) {
        switch (record) {
            case Durable.Written(List<Entry> entries) -> {
                for (Entry entry : entries) {
                    assertEquals(++lastIndex, entry.index());
                    journal.put(lastIndex, entry);
                }
            }
            case Durable.Rebased(LogId base) -> {
                journal.clear();
                lastIndex = base.index();
            }
            case Durable.Mended() -> hasHole = false;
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
    void unforceLast() {
        journal.remove(lastIndex--);
    }

    long lastIndex() {
        return lastIndex;
    }

    boolean hasHole() {
        return hasHole;
    }

    List<Entry> entries(long from, long to) {
        return from > to ? List.of() : List.copyOf(journal.subMap(from, true, to, true).values());
    }

    /** With only so many entries loaded, so that the replica must fetch the others. */
    Recovered recovered(int loaded) {
        LogId base = RingStore.applied(store);
        long skipped = Math.max(base.index(), lastIndex - loaded);
        List<LogId> ends = skipped > base.index() ? List.of(journal.get(skipped).id()) : List.of();
        return new Recovered(
                        Promise.NONE,
                        base,
                        entries(skipped + 1, lastIndex),
                        lastIndex >= base.index())
                .behind(new Skipped(ends, List.of()))
                .withHole(hasHole ? Optional.of(new Hole(0)) : Optional.empty());
    }
}
