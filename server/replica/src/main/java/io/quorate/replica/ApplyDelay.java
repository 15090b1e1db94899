package io.quorate.replica;

import io.quorate.core.Alarm;
import io.quorate.core.engine.Entry;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Delays applying committed entries while nobody needs the state, to form larger batches. With many
 * groups, each commits few entries at a time, and small batches double the store's cost per entry.
 *
 * <p>Only entries that commit shortly after the previous batch are delayed, so a quiet group
 * applies at once.
 */
final class ApplyDelay {

    /** The longest time for which applying is delayed. */
    static final long NANOS_MAX = 100_000_000;

    /** The delay ends once this many bytes of entries are queued: enough for a batch. */
    static final int BYTES_MAX = 32 << 10;

    /**
     * Each entry counts as at least this many bytes toward {@code BYTES_MAX}. So even tiny entries
     * end the delay long before there are enough of them to trigger the apply-lag alert.
     */
    private static final int ENTRY_BYTES_MIN = 256;

    private final BooleanSupplier isStateNeeded;
    private long bytesLeft;
    private long endNanos;

    /** {@code isStateNeeded} tells whether anything is waiting for the state to be up to date. */
    ApplyDelay(BooleanSupplier isStateNeeded) {
        this.isStateNeeded = isStateNeeded;
    }

    /**
     * Starts a new period in which newly committed entries may wait to form a larger batch. Called
     * when all committed entries have been applied.
     */
    void begin(long nowNanos) {
        bytesLeft = BYTES_MAX;
        endNanos = nowNanos + NANOS_MAX;
    }

    /**
     * Counts the bytes of newly committed entries. The delay ends once they are enough for a batch.
     * Some entries end the delay at once, because other members need their results: digest
     * comparisons, cross-group transactions, and entries that are not commands.
     */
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

    /** Whether applying is still delayed. */
    boolean isActive(long nowNanos) {
        if (bytesLeft > 0 && (nowNanos - endNanos >= 0 || isStateNeeded.getAsBoolean())) end();
        return bytesLeft > 0;
    }

    /** Ends the delay. Returns whether one was active. */
    boolean end() {
        boolean wasWaiting = bytesLeft > 0;
        bytesLeft = 0;
        return wasWaiting;
    }

    /** Sets the timer to the end of the delay. Returns whether a delay is active. */
    boolean arm(Alarm alarm) {
        if (bytesLeft > 0) alarm.at(endNanos);
        return bytesLeft > 0;
    }
}
