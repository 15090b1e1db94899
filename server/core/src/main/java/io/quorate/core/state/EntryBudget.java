package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.row.VersionRow;

import java.util.Optional;

/**
 * Limits the work and memory of one log entry, identically on all replicas. An entry blocks the
 * event loop while it is applied, and all rows that it reads or deletes stay in memory.
 */
final class EntryBudget {

    private int keysMax;
    private int keys;
    private boolean isOfVersion1;
    private boolean countsLargeValues;
    private long readBytes;
    private long bytesMax;
    private long endedBytesMax;
    private long endedBytes;

    private long bytes;
    private int versions;

    private long deletedKeyBytes;
    private Optional<Rejection> rejection = Optional.empty();

    void begin(ApplyRules rules) {
        isOfVersion1 = rules == ApplyRules.OF_VERSION_1;
        countsLargeValues = rules.include(ApplyRules.OF_VERSION_10);
        keysMax = Limits.ENTRY_KEYS_MAX;
        keys = 0;
        readBytes = 0;
        deletedKeyBytes = 0;
        bytesMax = Limits.ENTRY_BYTES_MAX;
        bytes = 0;
        versions = 0;
        endedBytesMax = 0;
        endedBytes = 0;

        rejection = Optional.empty();
    }

    /** Lowers the entry's limit on keys read. Keys already read count toward the new limit. */
    void limitKeys(int ofKeys) {
        keysMax = ofKeys;
    }

    /**
     * From now on, overwritten and deleted values count against a separate, higher byte limit
     * instead of the log entry's normal limit. Such a value counts against both limits if the
     * command returns it to the client.
     */
    void countEndedApart() {
        endedBytesMax = Limits.TXN_ENDED_BYTES_MAX;
    }

    /**
     * Starts an entry that has no limits on keys or bytes. Used for the commit step of a two-phase
     * commit, whose dry run has already checked the limits.
     */
    void beginUnlimited() {
        begin(ApplyRules.OF_VERSION_1);
        keysMax = Integer.MAX_VALUE;
        bytesMax = Long.MAX_VALUE;
    }

    boolean hasKeysLeft() {
        return keys < keysMax;
    }

    /** The limit that was exceeded; empty if none was. */
    Optional<Rejection> rejection() {
        return rejection;
    }

    /** Counts one more key of a range. Returns whether the log entry is still within its limits. */
    boolean countKey() {
        if (++keys > keysMax) reject(new Rejection.TooManyKeys(keysMax));
        return rejection.isEmpty();
    }

    /**
     * Counts a key version toward the log entry's limit on bytes read. This is for versions that
     * are only compared, counted or skipped. Returns whether applying the entry may continue.
     */
    boolean countRead(int size) {
        readBytes += size;
        if (!isOfVersion1 && readBytes > Limits.ENTRY_READ_BYTES_MAX)
            reject(new Rejection.TooManyBytes(Limits.ENTRY_READ_BYTES_MAX));
        return rejection.isEmpty();
    }

    /**
     * Counts the lookup of a value that a compare needs. A large value counts on every replica,
     * also on one that stores it inline. Returns whether applying the entry may continue.
     */
    boolean countCompared(int valueBytes) {
        boolean isLookup = countsLargeValues && valueBytes >= Limits.LARGE_VALUE_BYTES_MIN;
        return countRead(isLookup ? Limits.LARGE_VALUE_LOOKUP_BYTES : 0);
    }

    /**
     * Adds one version of a key to the bytes that the current log entry holds in memory. The entry
     * holds the versions that it replaces or returns. The first version may have any size, so that
     * a single change is always possible. Returns whether the entry is still within its limits.
     */
    boolean countHeld(int size) {
        bytes += size;
        if (++versions > 1 && bytes > bytesMax) {
            reject(new Rejection.TooManyBytes(Limits.ENTRY_BYTES_MAX));
        }
        return rejection.isEmpty();
    }

    /** Counts a version that the log entry overwrites or deletes. False if a limit is exceeded. */
    boolean countEnded(int size, Previous previous) {
        if (endedBytesMax == 0) return countHeld(size);
        endedBytes += size;
        if (endedBytes > endedBytesMax)
            reject(new Rejection.TooManyBytes(Limits.TXN_ENDED_BYTES_MAX));
        return previous == Previous.WANTED ? countHeld(size) : rejection.isEmpty();
    }

    /**
     * Charges one deleted key and its current version to the log entry's budget. Returns whether
     * the entry is still within its limits.
     */
    boolean countDeleted(Bytes row, VersionRow live, Previous previous) {
        deletedKeyBytes += row.size();
        if (!isOfVersion1 && deletedKeyBytes > Limits.ENTRY_KEY_BYTES_MAX)
            reject(new Rejection.TooManyBytes(Limits.ENTRY_KEY_BYTES_MAX));
        return countEnded(live.size(), previous);
    }

    /** Records why the entry is rejected. Only the first reason counts. */
    void reject(Rejection first) {
        if (rejection.isEmpty()) rejection = Optional.of(first);
    }
}
