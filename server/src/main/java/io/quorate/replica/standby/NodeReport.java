package io.quorate.replica.standby;

import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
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
 * What a promotion would keep of one node.
 *
 * @param sites as of its cut of group 1, like the members
 * @param groups all consensus groups that the directory names there
 * @param revisions the revision of each at its cut; empty below cluster version 9
 */
public record NodeReport(
        Sites sites,
        Members members,
        SortedMap<GroupId, Cut> groups,
        SortedMap<GroupId, Long> revisions) {

    /**
     * Where the node's log of one group ends.
     *
     * @param index the last entry that it has applied
     * @param lagMillis it has every write that is older; empty if it cannot tell
     * @param checksums see {@link TxnTable#checksums}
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
            txns.parts()
                    .forEach(
                            (id, part) -> {
                                if (part instanceof PartState.Prepared its)
                                    prepared.add(new Prepared(id, txns.hash(id), its.writers()));
                            });
            List<TxnId> committed =
                    txns.coordinated().stream()
                            .filter(Transaction::isCommitted)
                            .map(Transaction::id)
                            .toList();
            return new Cut(
                    state.applied().index(),
                    lagMillis,
                    new TreeMap<>(txns.checksums()),
                    committed,
                    prepared);
        }
    }

    /** A part that will add a hash to the checksums with the other writers, if it is committed. */
    public record Prepared(TxnId id, long hash, List<GroupId> writers) {}

    /** The index of its cut of a group; -1 if it lacks the group. */
    long index(GroupId group) {
        return groups.containsKey(group) ? groups.get(group).index : -1;
    }
}
