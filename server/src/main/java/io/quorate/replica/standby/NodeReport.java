package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.placement.ReplicaSet;
import io.quorate.core.placement.Sites;
import io.quorate.core.state.KeyValueMachine;
import io.quorate.core.state.txn.PartState;
import io.quorate.core.state.txn.Transaction;
import io.quorate.core.state.txn.TxnTable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's report on the data that it would contribute to a site promotion.
 *
 * @param sites the sites, from the node's applied state of group 1
 * @param members the members, from the same state
 * @param groups the end of the node's log for each consensus group that it holds
 * @param revisions each group's revision at the end of that log; empty below cluster version 9
 * @param placed the replica sets in the node's directory
 * @param removed the replicas that the node's log of each placed group has removed
 */
public record NodeReport(
        Sites sites,
        Members members,
        SortedMap<GroupId, Cut> groups,
        SortedMap<GroupId, Long> revisions,
        SortedMap<GroupId, ReplicaSet> placed,
        SortedMap<GroupId, List<NodeId>> removed) {

    /**
     * How much of one group's log this node would keep if its standby site became the primary.
     *
     * @param index the last entry that the node has applied
     * @param lagMillis the node has every write older than this many milliseconds; empty if unknown
     * @param checksums used to detect partly applied transactions; see {@link TxnTable#checksums}
     * @param committed the open transactions that the group has decided to commit
     */
    public record Cut(
            long index,
            Optional<Long> lagMillis,
            SortedMap<GroupId, Long> checksums,
            List<TxnId> committed,
            List<Prepared> prepared) {

        int bytes() {
            return 16 * (1 + checksums.size() + committed.size() + 2 * prepared.size());
        }

        static Cut of(KeyValueMachine state, Optional<Long> lagMillis) {
            TxnTable txns = state.txns();
            List<Prepared> prepared = new ArrayList<>();
            for (TxnId id : txns.parts().keySet()) {
                if (txns.parts().get(id) instanceof PartState.Prepared its)
                    prepared.add(new Prepared(id, txns.hash(id), its.writers()));
            }
            List<TxnId> committed =
                    txns.coordinated().stream()
                            .filter(Transaction::isCommitted)
                            .map(Transaction::id)
                            .toList();
            var checksums = new TreeMap<>(txns.checksums());
            return new Cut(state.applied().index(), lagMillis, checksums, committed, prepared);
        }
    }

    /**
     * This group's prepared part of a cross-group transaction. For each other group, this group
     * keeps a {@link TxnTable#checksums checksum} of the transactions that wrote in both. If this
     * transaction commits, {@code hash} is added to the checksums for the groups in {@code
     * writers}.
     */
    public record Prepared(TxnId id, long hash, List<GroupId> writers) {}

    /** The last index that the node has applied in a group; -1 if it lacks the group. */
    long index(GroupId group) {
        return groups.containsKey(group) ? groups.get(group).index : -1;
    }

    /** The id of the replica that a group's cut is from. {@code self} is the reporting node. */
    NodeId replica(NodeId self, GroupId group) {
        return Optional.ofNullable(placed.get(group))
                .flatMap(set -> set.replicaOn(self))
                .orElse(self);
    }
}
