package io.quorate.client;

import java.util.Map;

/**
 * One group's part of a backup, with checksums that reveal a partly captured transaction.
 *
 * @param txnChecksums for each other group, a checksum of the transactions that wrote to both that
 *     group and this one. Two parts agree on their transactions if their checksums for each other
 *     are equal. A missing checksum is 0
 * @param lastGroup only in the part of group 1: the highest group number ever assigned
 */
public record GroupSnapshot(BackupPart part, Map<Integer, Long> txnChecksums, int lastGroup)
        implements CallResult {

    @Override
    public Header header() {
        return part.header();
    }
}
