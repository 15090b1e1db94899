package io.quorate.client;

import java.util.Set;
import java.util.SortedMap;

/**
 * One group's part of a backup.
 *
 * @param otherGroups the other groups that the backup must include, each with the name of its
 *     keyspace. Only the part of group 1 lists them
 * @param rings the numbers in {@code otherGroups} that belong to quorum keyspaces
 */
public record BackupPart(
        TakenSnapshot snapshot, SortedMap<Integer, String> otherGroups, Set<Integer> rings)
        implements CallResult {

    @Override
    public Header header() {
        return snapshot.header();
    }
}
