package io.quorate.replica.txn;

import io.quorate.core.command.OpenTxns;
import io.quorate.core.command.Termination;
import io.quorate.core.command.TxnId;
import io.quorate.core.engine.GroupId;
import io.quorate.core.state.KeyValueMachine;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What two-phase commit in one group, the reader, needs of a group's applied state. It may be old,
 * but it is never wrong.
 */
sealed interface TxnState permits TxnState.Local, TxnView {

    /** The index of the last entry that this state includes. */
    long index();

    int clusterVersion();

    long rightsVersion();

    /** The group's vote on a transaction that the reader coordinates. */
    Optional<Vote> vote(TxnId id);

    /** Whether the group has dropped its part of a transaction that the reader coordinates. */
    boolean hasReleased(TxnId id);

    /** Whether the group has closed a transaction in which the reader has a part. */
    boolean hasClosed(TxnId id);

    /** The group's transactions that the reader must still remember. */
    OpenTxns open();

    /** The {@linkplain TxnId#generation generation} of the group's own transactions. */
    int generation();

    /** What the group knows of the transactions of each group that was lost. */
    SortedMap<GroupId, Termination> terminations();

    default Termination termination(GroupId coordinator) {
        return terminations().getOrDefault(coordinator, Termination.NONE);
    }

    /** Compares two states of one group. A group that was lost begins its log again. */
    default boolean isNewerThan(TxnState other) {
        return generation() == other.generation()
                ? index() > other.index()
                : generation() > other.generation();
    }

    /** The state of a replica on this node. */
    record Local(KeyValueMachine state, GroupId reader) implements TxnState {

        @Override
        public long index() {
            return state.applied().index();
        }

        @Override
        public int clusterVersion() {
            return state.clusterVersion();
        }

        @Override
        public long rightsVersion() {
            return state.accounts().version();
        }

        @Override
        public Optional<Vote> vote(TxnId id) {
            return state.txns().part(id).map(Vote::of);
        }

        @Override
        public boolean hasReleased(TxnId id) {
            return state.txns().hasReleased(id);
        }

        @Override
        public boolean hasClosed(TxnId id) {
            return state.txns().hasClosed(id);
        }

        @Override
        public OpenTxns open() {
            return state.txns().openFor(reader);
        }

        @Override
        public int generation() {
            return state.txns().generation();
        }

        @Override
        public SortedMap<GroupId, Termination> terminations() {
            return state.txns().terminations();
        }

        /** A copy for another node. */
        TxnView view() {
            SortedMap<Long, Vote> votes = new TreeMap<>();
            state.txns()
                    .partsOf(reader)
                    .forEach((id, part) -> votes.put(id.number(), Vote.of(part)));
            return new TxnView(
                    index(),
                    clusterVersion(),
                    rightsVersion(),
                    votes,
                    state.txns().released(reader),
                    open(),
                    new TreeMap<>(terminations()));
        }
    }
}
