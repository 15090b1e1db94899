package io.quorate.cli.doctor;

import java.util.List;

/**
 * One result of a diagnosis: a present fault, or a warning of future trouble.
 *
 * @param cause what is wrong, in whole sentences
 * @param cost the impact, in whole sentences
 * @param steps alternative remedies, the best first; at least one
 */
record Finding(
        Kind kind,
        String cause,
        String cost,
        List<String> members,
        List<String> keyspaces,
        List<Step> steps) {

    /**
     * The kinds of finding, most severe first. Those before {@link #OLDER_RELEASE} are faults, and
     * the rest are warnings.
     */
    enum Kind {
        NO_ANSWER,
        STALE_MEMBER,
        LOST_CLUSTER,
        LOST_MAJORITY,
        MEMBER_DOWN,
        MEMBER_UNREACHABLE,
        OTHER_CLUSTER,
        DISK_HANGS,
        DISK_FULL,
        FILE_LIMIT,
        NETWORK_CUT,
        NO_LEADER,
        DIVISION,
        LOST_GROUP,
        LOST_RING,
        MEMBER_LOST,
        TOO_FEW_MEMBERS,
        TOO_FEW_COPIES,
        STANDBY_TIMEOUT,
        DAMAGED_REPLICA,
        MEMBER_CHANGE,
        CATCHING_UP,
        STUCK_MOVE,
        STUCK_TRANSACTION,
        MEMBER_PROBLEM,
        WRONG_CLOCK,
        CERTIFICATE_EXPIRED,
        OLDER_RELEASE,
        CERTIFICATE_EXPIRES,
        CERTIFICATE_REFUSED,
        REMOVED_MEMBER,
        KEYSPACE_LOADING,
        EMPTIED_KEYSPACE,
        MISSING_KEYSPACE,
        NO_BACKUP,
        SCRUBS_OFF,
        SINGLE_COPY,
        ONE_ZONE,
        HISTORY_NOT_COMPACTED
    }

    boolean isFault() {
        return kind.compareTo(Kind.OLDER_RELEASE) < 0;
    }

    /** Whether this is a minor warning, which the text output hides while there is any fault. */
    boolean canWait() {
        return kind.compareTo(Kind.SINGLE_COPY) >= 0;
    }

    Finding withSteps(List<Step> others) {
        return new Finding(kind, cause, cost, members, keyspaces, others);
    }
}
