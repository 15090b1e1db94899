package io.quorate.core.engine;

import java.util.List;
import java.util.Optional;

/**
 * The durable data with which a restarted engine begins.
 *
 * @param hardState the last durable term and vote, or promised ballot
 * @param base the last entry that the state machine has durably applied, which is committed
 * @param members the membership as of that entry; empty for a node that waits to be added
 * @param skipped the entries right after {@code base} that were not loaded, because there are too
 *     many; none if they are not known to follow {@code base}
 * @param tail every later entry in the write-ahead log, ascending; contiguous for Raft
 * @param tailFollows whether {@code tail} continues from {@code base}. False if a snapshot was
 *     installed and the log ends before {@code base} or has another entry there. For Raft such a
 *     tail conflicts with the committed log (section 7)
 * @param hole the place where corruption cut off the log, until that is repaired. The tail then
 *     ends before that place
 * @param acceptedRounds which entries are known to be committed, and in which rounds the others
 *     were accepted
 */
public record RecoveredState(
        HardState hardState,
        LogId base,
        Members members,
        SkippedEntries skipped,
        List<Entry> tail,
        boolean tailFollows,
        Optional<JournalHole> hole,
        AcceptedRounds acceptedRounds) {

    /** The empty state of a node that starts for the first time. */
    public static final RecoveredState NOTHING =
            new RecoveredState(
                    HardState.NONE,
                    LogId.NONE,
                    Members.NONE,
                    SkippedEntries.NOTHING,
                    List.of(),
                    true,
                    Optional.empty(),
                    AcceptedRounds.NONE);

    /** A copy with another tail. */
    public RecoveredState withTail(List<Entry> entries) {
        return new RecoveredState(
                hardState, base, members, skipped, entries, tailFollows, hole, acceptedRounds);
    }

    /** A copy with the given membership, which is the one in force at the last applied entry. */
    public RecoveredState withMembers(Members atBase) {
        return new RecoveredState(
                hardState, base, atBase, skipped, tail, tailFollows, hole, acceptedRounds);
    }
}
