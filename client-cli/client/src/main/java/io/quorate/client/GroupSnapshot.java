package io.quorate.client;

import java.util.Map;

/**
 * A part of a backup, with what shows whether the backup holds whole transactions.
 *
 * @param txnChecksums for each other group, a checksum of the transactions that have written both
 *     there and here. Two parts hold whole transactions if their checksums for each other are
 *     equal. A missing one is 0
 * @param lastGroup in the part of group 1: the highest number that a group has had
 */
public record GroupSnapshot(BackupPart part, Map<Integer, Long> txnChecksums, int lastGroup)
        implements CallResult {

    @Override
    public Header header() {
        return part.header();
    }
}
