package io.quorate.replica.watch;

import java.util.ArrayDeque;
import java.util.Optional;

/** A hub's ports for tests: pages are read and turns are given when the test says so. */
public final class ManualWatchPorts implements WatchPorts {

    private final ArrayDeque<WatchPageTask> requested = new ArrayDeque<>();
    private boolean isTurnWanted;

    @Override
    public void read(WatchPageTask work) {
        requested.add(work);
    }

    @Override
    public void requestTurn() {
        isTurnWanted = true;
    }

    /** Reads the page that was requested first, if one was. */
    Optional<WatchSignal> read() {
        return Optional.ofNullable(requested.poll()).map(WatchPageTask::read);
    }

    /** How many pages were requested and not read. */
    int requested() {
        return requested.size();
    }

    /** Whether another turn was requested since the last time. */
    boolean takeTurn() {
        boolean wanted = isTurnWanted;
        isTurnWanted = false;
        return wanted;
    }
}
