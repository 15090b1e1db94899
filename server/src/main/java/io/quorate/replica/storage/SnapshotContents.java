package io.quorate.replica.storage;

import io.quorate.core.directory.Directory;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a snapshot says about the other groups of a backup.
 *
 * @param txnChecksums see {@link TxnTable#checksums}
 */
public record SnapshotContents(Directory directory, SortedMap<GroupId, Long> txnChecksums) {

    static final SnapshotContents NONE =
            new SnapshotContents(Directory.EMPTY, Collections.emptySortedMap());

    public static SnapshotContents of(KeyValueMachine state) {
        return new SnapshotContents(state.directory(), new TreeMap<>(state.txns().checksums()));
    }

    /** The groups of a backup that have a transaction which another group lacks, or lack one. */
    public static SortedSet<GroupId> torn(Map<GroupId, SnapshotContents> backup) {
        GroupId last = backup.get(GroupId.FIRST).directory.last();
        SortedSet<GroupId> torn = new TreeSet<>();
        backup.forEach(
                (group, its) ->
                        its.txnChecksums.forEach(
                                (other, sum) -> {
                                    SnapshotContents ofOther = backup.get(other);
                                    if (ofOther == null) {
                                        if (other.compareTo(last) > 0) torn.add(group);
                                    } else if (!sum.equals(ofOther.txnChecksums.get(group))) {
                                        torn.addAll(List.of(group, other));
                                    }
                                }));
        return torn;
    }
}
