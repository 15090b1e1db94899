package io.quorate.core.engine;

import java.util.List;
import java.util.Optional;

/**
 * The durable data with which a restarted engine begins.
 *
 * @param hardState the last durable hard state
 * @param base the last entry that the state machine has durably applied, which is committed
 * @param members the membership at the base: the last one that the state machine has applied, or
 *     the group's first one; empty for a node that waits to be added
 * @param skipped the entries between the base and the tail, if the journal holds too many to load;
 *     nothing if they are not known to follow the base
 * @param tail every later entry in the journal, ascending; contiguous for Raft
 * @param tailFollows whether the journal shows that the tail follows the base. It does not if a
 *     snapshot replaced the state machine and the journal ends before the base, or holds another
 *     entry there. For Raft such a tail conflicts with the committed log (section 7)
 * @param hole the gap in the journal that the engine has not repaired yet, if there is one. The
 *     tail then ends before the gap, as after a crash there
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

    /** A node that starts for the first time. */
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

    /** A copy with this membership as of the last applied entry. */
    public RecoveredState withMembers(Members atBase) {
        return new RecoveredState(
                hardState, base, atBase, skipped, tail, tailFollows, hole, acceptedRounds);
    }
}
