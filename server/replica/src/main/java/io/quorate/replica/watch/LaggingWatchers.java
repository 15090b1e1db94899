package io.quorate.replica.watch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * The lagging watches that wait for a page of changes from the store. One page can serve several
 * watches. The next page starts at the watch that is furthest behind, so that it catches up with
 * the others and can then share their pages.
 */
final class LaggingWatchers {

    /** The most watches that share one page of changes. Bounds the messages per loop iteration. */
    private static final int SHARING_MAX = 512;

    /** One in this many pages goes to the watch that has waited longest, so that none starves. */
    private static final int PAGES_PER_FAIR_TURN = 4;

    private final SequencedSet<Watcher> waiting = new LinkedHashSet<>();
    private long pages;

    void add(Watcher watcher) {
        waiting.add(watcher);
    }

    void remove(Watcher watcher) {
        waiting.remove(watcher);
    }

    int size() {
        return waiting.size();
    }

    /**
     * Removes and returns the watches that the next page of past changes will serve. The page spans
     * at most {@code revisions} revisions. At least one watch must be waiting.
     */
    List<Watcher> takeNext(int revisions) {
        Watcher first =
                ++pages % PAGES_PER_FAIR_TURN == 0
                        ? waiting.getFirst()
                        : Collections.min(waiting, Comparator.comparing(its -> its.next));
        List<Watcher> sharing = new ArrayList<>(List.of(first));
        waiting.remove(first);
        for (var others = waiting.iterator(); others.hasNext() && sharing.size() < SHARING_MAX; ) {
            Watcher other = others.next();
            long ahead = other.next.revision() - first.next.revision();
            if (ahead >= revisions || other.next.compareTo(first.next) < 0) continue;
            sharing.add(other);
            others.remove();
        }
        return sharing;
    }
}
