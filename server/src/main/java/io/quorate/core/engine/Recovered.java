package io.quorate.core.engine;

import java.util.List;
import java.util.Optional;

/**
 * The durable data with which a restarted engine begins.
 *
 * @param promise the last durable hard state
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
 * @param acceptances which entries are known to be committed, and in which rounds the others were
 *     accepted
 */
public record Recovered(
        Promise promise,
        LogId base,
        Members members,
        Skipped skipped,
        List<Entry> tail,
        boolean tailFollows,
        Optional<Hole> hole,
        Acceptances acceptances) {

    /** A node that starts for the first time. */
    public static final Recovered NOTHING = new Recovered(Promise.NONE, LogId.NONE, List.of());

    /**
     * The data of a journal that no snapshot has overtaken. {@link #withMembers} adds the members.
     */
    public Recovered(Promise promise, LogId base, List<Entry> tail) {
        this(promise, base, tail, true);
    }

    /** The data of a journal that a snapshot may have overtaken. */
    public Recovered(Promise promise, LogId base, List<Entry> tail, boolean tailFollows) {
        this(
                promise,
                base,
                Members.NONE,
                Skipped.NOTHING,
                tail,
                tailFollows,
                Optional.empty(),
                Acceptances.NONE);
    }

    /** The same with these members at the base. */
    public Recovered withMembers(Members atBase) {
        return new Recovered(promise, base, atBase, skipped, tail, tailFollows, hole, acceptances);
    }

    /** The same with this hole in the journal, or with none. */
    public Recovered withHole(Optional<Hole> lost) {
        return new Recovered(promise, base, members, skipped, tail, tailFollows, lost, acceptances);
    }

    /** The same with skipped entries between the base and the tail. */
    public Recovered behind(Skipped more) {
        return new Recovered(promise, base, members, more, tail, tailFollows, hole, acceptances);
    }

    /** The same with what the journal knows about its entries. */
    public Recovered with(Acceptances known) {
        return new Recovered(promise, base, members, skipped, tail, tailFollows, hole, known);
    }
}
