package io.quorate.client;

import java.util.List;

/**
 * A group as one member sees it.
 *
 * @param number the group's number, which is never reused
 * @param keyspace the name of the group's keyspace; empty for group 1
 * @param role the member's role in this group
 * @param leader the id of the group's leader; empty if the member knows none
 * @param revision the newest revision that the member has applied
 * @param storeBytes the size of the group's state on the member's disk
 * @param voters the ids of the group's voters
 * @param whyBehind a human-readable reason why the group's membership still differs from the
 *     cluster's; empty if they match
 */
public record GroupStatus(
        int number,
        String keyspace,
        String engine,
        MemberStatus.Role role,
        String leader,
        long term,
        long revision,
        long commitIndex,
        long appliedIndex,
        long storeBytes,
        List<String> voters,
        String whyBehind) {

    /** Creates the status of a group that has caught up with the cluster's membership changes. */
    public GroupStatus(
            int number,
            String keyspace,
            String engine,
            MemberStatus.Role role,
            String leader,
            long term,
            long revision,
            long commitIndex,
            long appliedIndex,
            long storeBytes,
            List<String> voters) {
        this(
                number,
                keyspace,
                engine,
                role,
                leader,
                term,
                revision,
                commitIndex,
                appliedIndex,
                storeBytes,
                voters,
                "");
    }
}
