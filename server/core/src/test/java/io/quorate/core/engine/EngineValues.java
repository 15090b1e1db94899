package io.quorate.core.engine;

import io.quorate.core.BudgetShare;
import io.quorate.core.NodeId;
import io.quorate.core.PeerBudgetShares;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Builds the values of this package for tests, with defaults for what a test does not vary. */
public final class EngineValues {

    private EngineValues() {}

    /** The status of an engine whose log has no gaps, and ends in its current term. */
    public static EngineStatus status(
            EngineStatus.Role role,
            long round,
            Optional<NodeId> leader,
            long commitIndex,
            long lastIndex,
            SortedMap<NodeId, Long> matchIndexes,
            Members members,
            long membersIndex) {
        return new EngineStatus(
                role,
                round,
                leader,
                commitIndex,
                lastIndex,
                round,
                matchIndexes,
                members,
                membersIndex,
                OpenSlots.NONE);
    }

    /** The status of an engine whose membership never changes. */
    public static EngineStatus status(
            EngineStatus.Role role,
            long round,
            Optional<NodeId> leader,
            long commitIndex,
            long lastIndex,
            SortedMap<NodeId, Long> matchIndexes,
            Members members) {
        return status(role, round, leader, commitIndex, lastIndex, matchIndexes, members, 0);
    }

    /** A state without members, whose log continues from the last applied entry. */
    public static RecoveredState recovered(HardState hardState, LogId base, List<Entry> tail) {
        return recovered(hardState, base, tail, true);
    }

    public static RecoveredState recovered(
            HardState hardState, LogId base, List<Entry> tail, boolean tailFollows) {
        return new RecoveredState(
                hardState,
                base,
                Members.NONE,
                SkippedEntries.NOTHING,
                tail,
                tailFollows,
                Optional.empty(),
                AcceptedRounds.NONE);
    }

    public static RecoveredState withHole(RecoveredState state, Optional<JournalHole> hole) {
        return new RecoveredState(
                state.hardState(),
                state.base(),
                state.members(),
                state.skipped(),
                state.tail(),
                state.tailFollows(),
                hole,
                state.acceptedRounds());
    }

    public static RecoveredState withSkipped(RecoveredState state, SkippedEntries skipped) {
        return new RecoveredState(
                state.hardState(),
                state.base(),
                state.members(),
                skipped,
                state.tail(),
                state.tailFollows(),
                state.hole(),
                state.acceptedRounds());
    }

    /** Memory budgets for an engine that does not run inside a node. */
    public static LogMemory memory() {
        return new LogMemory(
                BudgetShare.of(80L << 20),
                BudgetShare.of(16L << 20),
                PeerBudgetShares.of(8L << 20));
    }
}
