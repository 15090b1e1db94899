package io.quorate.replica.standby;

import io.quorate.core.NodeId;
import io.quorate.core.command.TxnId;
import io.quorate.core.directory.Directory;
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
 * A node's report on the data that it would contribute to a site promotion. From cluster version 10
 * on, that includes the uncommitted entries of its logs, which it has applied on trial.
 *
 * @param sites the sites, as far as the node knows group 1's log to be committed
 * @param members the members, at the end of that log
 * @param groups the end of the node's log for each consensus group that it holds
 * @param revisions each group's revision at the end of that log; empty below cluster version 9
 * @param placed the replica sets at the end of group 1's log
 * @param removed the replicas whose removal from each placed group the node has applied
 * @param tails each group's uncommitted entries; empty below cluster version 10
 * @param directory the directory at the end of group 1's log; empty below cluster version 10
 */
public record NodeReport(
        Sites sites,
        Members members,
        SortedMap<GroupId, Cut> groups,
        SortedMap<GroupId, Long> revisions,
        SortedMap<GroupId, ReplicaSet> placed,
        SortedMap<GroupId, List<NodeId>> removed,
        SortedMap<GroupId, TailSummary> tails,
        Optional<Directory> directory) {

    /** A report from below cluster version 10. */
    NodeReport(
            Sites sites,
            Members members,
            SortedMap<GroupId, Cut> groups,
            SortedMap<GroupId, Long> revisions,
            SortedMap<GroupId, ReplicaSet> placed,
            SortedMap<GroupId, List<NodeId>> removed) {
        this(sites, members, groups, revisions, placed, removed, new TreeMap<>(), Optional.empty());
    }

    /**
     * How much of one group's log this node would keep if its standby site became the primary.
     *
     * @param index the last entry that would be kept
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
    long applied(GroupId group) {
        return tails.containsKey(group) ? tails.get(group).applied().index() : index(group);
    }

    /** The last index that the node would keep of a group; -1 if it lacks the group. */
    long index(GroupId group) {
        return groups.containsKey(group) ? groups.get(group).index : -1;
    }

    /** The id of the replica that a group's cut is from. {@code self} is the reporting node. */
    NodeId replica(NodeId self, GroupId group) {
        if (tails.containsKey(group)) return tails.get(group).replica();
        return Optional.ofNullable(placed.get(group))
                .flatMap(set -> set.replicaOn(self))
                .orElse(self);
    }
}
