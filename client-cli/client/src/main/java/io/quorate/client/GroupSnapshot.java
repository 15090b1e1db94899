package io.quorate.client;

import java.util.Map;

/**
 * One group's part of a backup. Its checksums reveal a cross-group transaction that the backup
 * contains in one group but not in another.
 *
 * @param txnChecksums for each other group, a checksum of the transactions that wrote to both that
 *     group and this one. Groups A and B have the same shared transactions if A's checksum for B
 *     equals B's checksum for A. A missing checksum counts as 0
 * @param lastGroup the highest group number ever assigned; set only in group 1's part
 */
public record GroupSnapshot(BackupPart part, Map<Integer, Long> txnChecksums, int lastGroup)
        implements CallResult {

    @Override
    public Header header() {
        return part.header();
    }
}
