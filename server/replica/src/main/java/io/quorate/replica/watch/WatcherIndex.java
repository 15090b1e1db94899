package io.quorate.replica.watch;

import io.quorate.core.Bytes;
import io.quorate.core.state.mvcc.IntervalTree;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the watches that match a change: single keys in a hash table, and ranges in an interval
 * tree. With 10,000 watches of other keys, a change costs one lookup and a few comparisons.
 */
final class WatcherIndex {

    private final Index ofAll = new Index();
    private final Index ofPuts = new Index();
    private final Index ofDeletes = new Index();

    void add(Watcher watcher) {
        indexOf(watcher).add(watcher);
    }

    void remove(Watcher watcher) {
        indexOf(watcher).remove(watcher);
    }

    private Index indexOf(Watcher watcher) {
        return switch (watcher.filter.kinds()) {
            case ALL -> ofAll;
            case PUTS -> ofPuts;
            case DELETES -> ofDeletes;
        };
    }

    List<Watcher> matching(KeyEvent event) {
        List<Watcher> found = new ArrayList<>();
        ofAll.find(event.row(), found);
        (event.isDelete() ? ofDeletes : ofPuts).find(event.row(), found);
        return found;
    }

    /** Roughly how many comparisons all lookups have made, as a measure of their CPU cost. */
    long work() {
        return ofAll.work() + ofPuts.work() + ofDeletes.work();
    }

    /** The watches that want the same event types: puts, deletes, or both. */
    private static final class Index {

        private final Map<Bytes, Set<Watcher>> ofKeys = new LinkedHashMap<>();
        private final IntervalTree<Watcher> ofRanges = new IntervalTree<>();
        private long comparisons;

        void add(Watcher watcher) {
            KeySpan span = watcher.filter.span();
            if (span.isOneKey()) {
                ofKeys.computeIfAbsent(span.from(), absent -> new LinkedHashSet<>()).add(watcher);
            } else {
                ofRanges.add(span, watcher.id, watcher);
            }
        }

        void remove(Watcher watcher) {
            KeySpan span = watcher.filter.span();
            if (!span.isOneKey()) {
                ofRanges.remove(span, watcher.id);
                return;
            }
            Set<Watcher> others = ofKeys.get(span.from());
            others.remove(watcher);
            if (others.isEmpty()) ofKeys.remove(span.from());
        }

        void find(Bytes row, List<Watcher> found) {
            Set<Watcher> ofKey = ofKeys.get(row);
            if (ofKey != null) {
                comparisons += ofKey.size();
                found.addAll(ofKey);
            }
            ofRanges.find(row, found::add);
        }

        long work() {
            return comparisons + ofRanges.visited();
        }
    }
}
