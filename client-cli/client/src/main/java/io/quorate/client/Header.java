package io.quorate.client;

import io.quorate.client.core.Floors;

import java.util.Optional;

/**
 * The header of a response: which member answered, at which revision and consistency level.
 *
 * @param clusterId the cluster's identity, equal on all its members
 * @param node the id of the member that answered
 * @param term the term that the member was in
 * @param epoch the number of restores, site promotions and recoveries from a lost majority so far;
 *     revisions of different epochs cannot be compared
 * @param revision for a write, the revision that it made; for a read, the one that it reflects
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

    /** The header of a response from group 1. */
    public Header(
            long clusterId,
            String node,
            long term,
            long epoch,
            long revision,
            Optional<Consistency> level) {
        this(clusterId, node, term, epoch, revision, level, Groups.FIRST, Optional.empty());
    }

    /** The cluster, epoch, revision and group of the response, which a session tracks. */
    public Floors.Place place() {
        return new Floors.Place(clusterId, epoch, revision, group);
    }

    /** The causal context for the key's next write in a quorum keyspace; none elsewhere. */
    public KeyContext context() {
        return quorum.map(QuorumReceipt::context).orElse(KeyContext.NONE);
    }
}
