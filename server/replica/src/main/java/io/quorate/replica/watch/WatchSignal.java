package io.quorate.replica.watch;

import io.quorate.core.state.mvcc.FeedPage;

import java.util.List;

/** A signal to a group's watch hub, which handles it in the next event loop turn. */
public sealed interface WatchSignal {

    /** A watch's receiver can accept events again. */
    record Ready(long watch) implements WatchSignal {}

    /** The client wants to know how far its watch is, even if there are no events. */
    record ProgressWanted(long watch) implements WatchSignal {}

    record Closed(long watch) implements WatchSignal {}

    /** A page of changes was read from the store for each of these watches. */
    record PageRead(List<Long> watches, List<FeedPage> pages) implements WatchSignal {}

    /** The store was closed before the page was read. */
    record PageLost(List<Long> watches) implements WatchSignal {}

    /** Continues serving the watches that did not fit into one event loop iteration. */
    record Resume() implements WatchSignal {}
}
