package io.quorate.core.state.txn;

import io.quorate.core.state.mvcc.IntervalTree;
import io.quorate.core.state.mvcc.KeySpan;

import java.util.List;

/** Locks on keys and ranges: shared ones for reads, and exclusive ones for writes. */
public final class LockSet {

    private final IntervalTree<Footprint> shared = new IntervalTree<>();
    private final IntervalTree<Footprint> exclusive = new IntervalTree<>();
    private long lastNumber;

    /** Locks keys without checking for conflicts. Returns the action that unlocks them. */
    public Runnable add(Footprint keys) {
        Runnable reads = add(shared, keys.reads(), keys);
        Runnable writes = add(exclusive, keys.writes(), keys);
        return () -> {
            reads.run();
            writes.run();
        };
    }

    private Runnable add(IntervalTree<Footprint> tree, List<KeySpan> spans, Footprint holder) {
        long first = lastNumber + 1;
        for (KeySpan span : spans) tree.add(span, ++lastNumber, holder);
        return () -> {
            for (int i = 0; i < spans.size(); i++) tree.remove(spans.get(i), first + i);
        };
    }

    /** Whether a command with these keys has to wait for one of the locks. */
    public boolean conflictsWith(Footprint keys) {
        for (KeySpan span : keys.writes()) {
            if (blocksWrite(span)) return true;
        }
        for (KeySpan span : keys.reads()) {
            if (blocksRead(span)) return true;
        }
        return false;
    }

    public boolean blocksRead(KeySpan keys) {
        return exclusive.overlaps(keys);
    }

    public boolean blocksWrite(KeySpan keys) {
        return exclusive.overlaps(keys) || shared.overlaps(keys);
    }

    public boolean isEmpty() {
        return shared.isEmpty() && exclusive.isEmpty();
    }
}
