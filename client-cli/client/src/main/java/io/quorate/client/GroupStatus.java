package io.quorate.client;

import java.util.List;

/**
 * A group as one member sees it.
 *
 * @param number no other group ever gets it
 * @param keyspace the name of its keyspace; empty for group 1
 * @param role the member's role in this group
 * @param leader the id of its leader; empty if the member knows none
 * @param revision the newest that the member has applied
 * @param storeBytes the size of its state on the member's disk
 * @param voters their ids
 * @param whyBehind for people: why it does not have the cluster's members yet; empty if it has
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

    /** A group that has the cluster's members. */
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
