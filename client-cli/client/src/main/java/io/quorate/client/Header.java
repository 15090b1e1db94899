package io.quorate.client;

import io.quorate.client.core.Floors;

import java.util.Optional;

/**
 * The receipt of a response: which member answered, and at which revision and level.
 *
 * @param clusterId the cluster's identity, equal on all its members
 * @param node the id of the member that answered
 * @param term the term that the member was in
 * @param epoch how often the cluster had been restored, promoted or left to a sole survivor;
 *     revisions of different epochs cannot be compared
 * @param revision of a write: the revision it made; of a read: the one it reflects
 * @param level the level that a read met; empty for a write
 * @param group the group to which term and revision belong; those of two groups cannot be compared
 * @param quorum present if a quorum keyspace answered, whose term and revision are 0
 */
public record Header(
        long clusterId,
        String node,
        long term,
        long epoch,
        long revision,
        Optional<Consistency> level,
        int group,
        Optional<QuorumReceipt> quorum) {

    /** A receipt of group 1. */
    public Header(
            long clusterId,
            String node,
            long term,
            long epoch,
            long revision,
            Optional<Consistency> level) {
        this(clusterId, node, term, epoch, revision, level, Groups.FIRST, Optional.empty());
    }

    /** Where the response comes from, for the floors of a session. */
    public Floors.Place place() {
        return new Floors.Place(clusterId, epoch, revision, group);
    }

    /** For the next write of the key in a quorum keyspace; none in another keyspace. */
    public KeyContext context() {
        return quorum.map(QuorumReceipt::context).orElse(KeyContext.NONE);
    }
}
