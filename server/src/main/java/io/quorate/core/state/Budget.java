package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Rules;

import java.util.Optional;

/**
 * Limits what one entry may cost. All replicas count the same. The limit is needed because the loop
 * does nothing else while it applies an entry, and keeps in memory everything that the entry
 * deletes and reads.
 */
final class Budget {

    private int keysMax;
    private int keys;
    private long readMax;
    private long read;
    private long bytes;
    private int versions;
    private long endedMax;
    private long ended;
    private Optional<Objection> objection = Optional.empty();

    void begin(Rules rules) {
        boolean isOfVersion1 = rules == Rules.OF_VERSION_1;
        keysMax = Limits.ENTRY_KEYS_MAX;
        keys = 0;
        readMax = isOfVersion1 ? Long.MAX_VALUE : Limits.ENTRY_READ_BYTES_MAX;
        read = 0;
        endedMax = isOfVersion1 ? Long.MAX_VALUE : Limits.ENTRY_KEY_BYTES_MAX;
        ended = 0;
        bytes = 0;
        versions = 0;
        objection = Optional.empty();
    }

    /** Lowers the number of keys that the entry may read, including those that it has read already. */
    void narrow(int ofKeys) {
        keysMax = ofKeys;
    }

    boolean hasKeysLeft() {
        return keys < keysMax;
    }

    /** The limit that was exceeded; empty if none was. */
    Optional<Objection> objection() {
        return objection;
    }

    /** Counts one more key of a range. Returns whether the entry may continue. */
    boolean look() {
        if (++keys > keysMax) {
            object(new Objection.TooManyKeys(keysMax));
        }
        return objection.isEmpty();
    }

    /**
     * Counts one more version that is read to be compared, counted or skipped. Returns whether the
     * entry may continue.
     */
    boolean read(int size) {
        read += size;
        if (read > readMax) object(new Objection.TooManyBytes(Limits.ENTRY_READ_BYTES_MAX));
        return objection.isEmpty();
    }

    /**
     * Counts one more version that is held in memory, because the entry supersedes or returns it.
     * The first may have any size, so a single change is always possible. Returns whether the entry
     * may continue.
     */
    boolean hold(int size) {
        bytes += size;
        if (++versions > 1 && bytes > Limits.ENTRY_BYTES_MAX) {
            object(new Objection.TooManyBytes(Limits.ENTRY_BYTES_MAX));
        }
        return objection.isEmpty();
    }

    /**
     * Counts one more key that the entry removes, with its live version. Returns whether the entry
     * may continue.
     */
    boolean end(Bytes row, VersionRow live) {
        ended += row.size();
        if (ended > endedMax) object(new Objection.TooManyBytes(Limits.ENTRY_KEY_BYTES_MAX));
        return hold(live.size());
    }

    /** Records why the entry is rejected. Only the first reason counts. */
    void object(Objection first) {
        if (objection.isEmpty()) objection = Optional.of(first);
    }
}
