package io.quorate.boot;

import io.quorate.api.grpc.JournalStats;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.journal.Journal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Disk statistics, such as the journal's size and fsync time. The journal's thread updates them
 * after each batch, and any thread may read them.
 */
final class DiskStatsTracker {

    /** The moving average of the fsync time covers about this many fsyncs. */
    private static final int AVERAGED_SYNCS = 16;

    private final Journal journal;
    private final Map<GroupId, Long> firstIndexes = new ConcurrentHashMap<>();
    private volatile long journalBytes;
    private volatile long journalSyncNanos;

    /** This constructor reads the journal, so call it before the journal's thread starts. */
    DiskStatsTracker(Journal journal, Directory directory) {
        this.journal = journal;
        this.journalBytes = journal.bytes();
        changed(GroupId.FIRST);
        directory.locations().forEach(location -> changed(location.group()));
    }

    /** Updates a group's first index in the journal. Called on the journal's thread. */
    void changed(GroupId group) {
        firstIndexes.put(group, journal.firstIndex(group));
    }

    /** Records the fsync time of a batch. Called on the journal's thread. */
    void synced(long nanos) {
        long before = journalSyncNanos;
        journalSyncNanos = before == 0 ? nanos : before + (nanos - before) / AVERAGED_SYNCS;
        journalBytes = journal.bytes();
        changed(GroupId.FIRST);
    }

    void remove(GroupId group) {
        firstIndexes.remove(group);
    }

    /** The journal's current statistics for one group. Cheap, and safe from any thread. */
    JournalStats of(GroupId group) {
        long firstIndex = firstIndexes.getOrDefault(group, 1L);
        return new JournalStats(firstIndex, journalBytes, journalSyncNanos / 1_000);
    }
}
