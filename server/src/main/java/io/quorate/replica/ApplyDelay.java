package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.engine.Entry;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Delays applying committed entries, to batch them, while nobody needs the state. With many groups
 * each commits few entries at a time, and a batch of few costs the store twice as much for each
 * entry.
 *
 * <p>Entries wait only for a short time after a batch, so those of a quiet group do not wait.
 */
final class ApplyDelay {

    /** The longest wait. */
    static final long NANOS_MAX = 100_000_000;

    /** This many bytes of entries are a batch that is worth its cost. */
    static final int BYTES_MAX = 32 << 10;

    /** No entry counts less, so those that wait are far fewer than an alert calls a lag. */
    private static final int ENTRY_BYTES_MIN = 256;

    private final BooleanSupplier isStateNeeded;
    private long bytesLeft;
    private long endNanos;

    /**
     * @param isStateNeeded whether anybody waits for the state to change
     */
    ApplyDelay(BooleanSupplier isStateNeeded) {
        this.isStateNeeded = isStateNeeded;
    }

    /** All committed entries are applied, and the next ones may wait. */
    void begin(long nowNanos) {
        bytesLeft = BYTES_MAX;
        endNanos = nowNanos + NANOS_MAX;
    }

    /** Only plain commands wait. Other members wait for what follows from the others. */
    void committed(List<Entry> entries) {
        for (int i = 0; i < entries.size() && bytesLeft > 0; i++) {
            Entry entry = entries.get(i);
            boolean isPlain =
                    entry.kind() == Entry.Kind.COMMAND
                            && !Applier.comparesDigests(entry)
                            && !Applier.isAcrossGroups(entry);
            bytesLeft = isPlain ? bytesLeft - Math.max(entry.bytes(), ENTRY_BYTES_MIN) : 0;
        }
    }

    /** Whether the committed entries still wait. */
    boolean isActive(long nowNanos) {
        if (bytesLeft > 0 && (nowNanos - endNanos >= 0 || isStateNeeded.getAsBoolean())) end();
        return bytesLeft > 0;
    }

    /** Ends the wait. Returns whether there was one. */
    boolean end() {
        boolean wasWaiting = bytesLeft > 0;
        bytesLeft = 0;
        return wasWaiting;
    }

    /** Sets the alarm to the end of the wait. Returns whether there is one. */
    boolean arm(Alarm alarm) {
        if (bytesLeft > 0) alarm.at(endNanos);
        return bytesLeft > 0;
    }
}
