package io.quorate.client;

import java.util.List;

/**
 * The result of a corruption check: each member's digest of its state, taken after it applied the
 * same log entry.
 *
 * @param index the index of that entry; 0 if the members have not compared their states yet
 * @param members the report of each member
 * @param verdict the result of the comparison
 * @param isSound whether the state of the member that answered is healthy; if not, it serves no
 *     reads
 */
public record DigestComparison(
        Header header, long index, List<MemberDigest> members, Verdict verdict, boolean isSound)
        implements CallResult {

    /** What one member reported. */
    public enum State {
        /** The member reported the digest of its state. */
        TOLD,
        /** The member reported corruption: its disk returned other rows than it had written. */
        DAMAGED,
        /** The member did not report in time. */
        SILENT,
        /** A value that this client does not know. */
        OTHER
    }

    /** The result of a comparison. */
    public enum Verdict {
        /** No member is known to differ from another. */
        ALIKE,
        /** Some members have corrupt or differing states, which are being replaced. */
        UNSOUND,
        /** The states differ, and no majority agrees on one. The cluster takes no writes. */
        DIVIDED,
        /** A value that this client does not know. */
        OTHER
    }

    /**
     * The report of one member.
     *
     * @param voter whether the member counts towards a majority
     * @param revision the revision of its state; 0 unless it reported a digest
     * @param digest 16 bytes; empty unless it reported a digest
     */
    public record MemberDigest(
            String node, boolean voter, State state, long revision, Bytes digest) {}
}
