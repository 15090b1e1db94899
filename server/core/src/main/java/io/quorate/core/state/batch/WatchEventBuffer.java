package io.quorate.core.state.batch;

import io.quorate.core.Bytes;
import io.quorate.core.command.Limits;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.store.RowSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Buffers the changes of the last batch for watches, while there are any watches. */
public final class WatchEventBuffer {

    /**
     * The most large values that one batch looks up on the event loop. A batch ends at half as
     * many, so only an entry that supersedes many of them gets here.
     */
    public static final int LOOKUPS_MAX =
            2 * Limits.APPLY_WORK_BYTES_MAX / Limits.LARGE_VALUE_LOOKUP_BYTES;

    private final List<KeyEvent> events = new ArrayList<>();
    private Optional<KeySpan> unbuffered = Optional.empty();
    private boolean isEnabled;
    private int lookups;

    /** Buffers changes from now on. This costs a copy of each change. */
    public void enable() {
        isEnabled = true;
    }

    public void disable() {
        isEnabled = false;
        clear();
    }

    /** Drops the changes of the last batch. */
    public void clear() {
        events.clear();
        lookups = 0;
        unbuffered = Optional.empty();
    }

    /** Buffers a change. The large value that it supersedes may be read from {@code store}. */
    public void add(EntryChanges.Change change, RowSource store) {
        if (!isEnabled) return;
        if (lookups >= LOOKUPS_MAX) {
            for (KeyEvent event : events) leaveToStore(event.row());
            events.clear();
            leaveToStore(change.row());
            return;
        }
        RowSource counted =
                (family, key) -> {
                    lookups++;
                    return store.get(family, key);
                };
        events.add(
                KeyEvent.copyOf(change.id(), change.row(), change.ended(), change.left(), counted));
    }

    private void leaveToStore(Bytes row) {
        KeySpan key = KeySpan.ofRow(row);
        unbuffered = Optional.of(unbuffered.map(key::spanning).orElse(key));
    }

    /** Records that the batch's changes, all within this key range, are too many to buffer. */
    public void addUnbuffered(KeySpan span) {
        if (isEnabled) unbuffered = Optional.of(span);
    }

    /**
     * The key range of the last batch's changes, if they were too many to buffer. Watches then read
     * those changes from the store.
     */
    public Optional<KeySpan> unbuffered() {
        return unbuffered;
    }

    /** The last batch's changes, in order; empty if they were not buffered. */
    public List<KeyEvent> all() {
        return List.copyOf(events);
    }
}
