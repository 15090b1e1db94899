package io.quorate.replica.watch;

import io.quorate.core.BudgetShare;
import io.quorate.core.state.mvcc.KeyEvent;
import io.quorate.core.state.row.ChangeId;

/**
 * A ring buffer of the latest consecutive changes, limited in bytes. All watches read from it, so
 * each change is in memory only once. Owned by the event loop.
 */
final class RecentChanges {

    private static final int CAPACITY_MIN = 16;

    /** The heap overhead of an event's objects, beyond what {@link KeyEvent#bytes} counts. */
    private static final int OBJECT_BYTES = 224;

    private final int bytesMax;
    private final BudgetShare share;
    private KeyEvent[] buffer = new KeyEvent[CAPACITY_MIN];
    private int first;
    private int size;
    private long bytes;
    private ChangeId coveredFrom = ChangeId.first(1);

    RecentChanges(int bytesMax, BudgetShare share) {
        this.share = share;
        this.bytesMax = bytesMax;
    }

    /** Empties the buffer, which then continues after this revision. */
    void reset(long revision) {
        buffer = new KeyEvent[CAPACITY_MIN];
        first = 0;
        size = 0;
        bytes = 0;
        share.hold(0);
        coveredFrom = ChangeId.first(revision + 1);
    }

    /** Adds the next change, and drops the oldest ones if the buffer is full. */
    void add(KeyEvent event) {
        if (size == buffer.length) resize(2 * buffer.length);
        buffer[(first + size) & buffer.length - 1] = event;
        size++;
        bytes += event.bytes();
        while (bytes > bytesMax) drop();
    }

    /** Drops this group's oldest changes while all groups together exceed the node's limit. */
    void shrinkToShare() {
        share.hold(bytes());
        long allowed = share.retainLimit();
        while (bytes() > allowed) drop();
        if (buffer.length > CAPACITY_MIN && size < buffer.length / 4) resize(buffer.length / 2);
        share.hold(bytes());
    }

    private void drop() {
        KeyEvent oldest = buffer[first];
        buffer[first] = null;
        first = first + 1 & buffer.length - 1;
        size--;
        bytes -= oldest.bytes();
        ChangeId dropped = oldest.change();
        coveredFrom = new ChangeId(dropped.revision(), dropped.ordinal() + 1);
    }

    private void resize(int capacity) {
        KeyEvent[] next = new KeyEvent[capacity];
        for (int i = 0; i < size; i++) next[i] = at(i);
        buffer = next;
        first = 0;
    }

    /** Whether the buffer has every change from this one on. */
    boolean covers(ChangeId from) {
        return from.compareTo(coveredFrom) >= 0;
    }

    int size() {
        return size;
    }

    /** The heap bytes that the buffered changes take. */
    long bytes() {
        return bytes + (long) size * OBJECT_BYTES;
    }

    /** The change at a position; the oldest is at 0. */
    KeyEvent at(int position) {
        return buffer[first + position & buffer.length - 1];
    }

    /** The index of the first change at or after {@code from}; the buffer's size if none is. */
    int position(ChangeId from) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (at(middle).change().compareTo(from) < 0) low = middle + 1;
            else high = middle;
        }
        return low;
    }
}
