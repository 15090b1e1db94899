package io.quorate.replica.storage;

import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.TxnTable;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * The parts of one group's snapshot that a backup compares with the other groups' snapshots.
 *
 * @param txnChecksums see {@link TxnTable#checksums}
 */
public record SnapshotContents(Directory directory, SortedMap<GroupId, Long> txnChecksums) {

    static final SnapshotContents NONE =
            new SnapshotContents(Directory.EMPTY, Collections.emptySortedMap());

    public static SnapshotContents of(KeyValueMachine state) {
        return new SnapshotContents(state.directory(), new TreeMap<>(state.txns().checksums()));
    }

    /** The groups of a backup that disagree on whether a cross-group transaction happened. */
    public static SortedSet<GroupId> torn(Map<GroupId, SnapshotContents> backup) {
        GroupId last = backup.get(GroupId.FIRST).directory.last();
        Map<GroupId, SortedMap<GroupId, Long>> checksums = new TreeMap<>();
        backup.forEach((group, its) -> checksums.put(group, its.txnChecksums));
        return TxnTable.torn(checksums, other -> other.compareTo(last) <= 0);
    }
}
