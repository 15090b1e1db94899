package io.quorate.client;

import java.util.SortedMap;

/**
 * One group's part of a backup.
 *
 * @param otherGroups in the part of group 1: the further groups that the backup must hold, each
 *     with the name of its keyspace
 */
public record BackupPart(TakenSnapshot snapshot, SortedMap<Integer, String> otherGroups)
        implements Answer {

    @Override
    public Header header() {
        return snapshot.header();
    }
}
