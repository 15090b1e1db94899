package io.quorate.replica.watch;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * The watches that wait for a page from the store. It chooses those that share the next one. The
 * watch that is furthest behind goes first, so that it meets the others, and they go on together.
 */
final class LaggingWatchers {

    /** So many watches share a page at most, because each may get a message in the same turn. */
    private static final int SHARING_MAX = 512;

    /** One page in so many is for the watch that has waited longest, so that none starves. */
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
     * Removes the watches of the next page. At least one must wait.
     *
     * @param revisions the most that a page can span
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
