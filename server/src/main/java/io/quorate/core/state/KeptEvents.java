package io.quorate.core.state;

import java.util.ArrayList;
import java.util.List;

/** Buffers the changes of the last batch for watches. Nothing is buffered while there are no watches. */
public final class KeptEvents {

    private final List<KeyEvent> events = new ArrayList<>();
    private boolean areWanted;

    /** Buffers changes from now on. This costs a copy of each change. */
    public void want() {
        areWanted = true;
    }

    /** Stops buffering changes. */
    public void dismiss() {
        areWanted = false;
        clear();
    }

    /** Drops the changes of the last batch. */
    public void clear() {
        events.clear();
    }

    void add(Draft.Change change) {
        if (!areWanted) return;
        events.add(KeyEvent.kept(change.id(), change.row(), change.ended(), change.left()));
    }

    /** The changes of the last batch, in their order, if they are buffered. */
    public List<KeyEvent> all() {
        return List.copyOf(events);
    }
}
