package io.quorate.replica;

import io.quorate.core.engine.Bearings;
import io.quorate.core.engine.Members;
import io.quorate.core.state.KeyValueMachine;

/**
 * Lets the only member of a group serve linearizable reads while its store takes no entries. Nobody
 * learns of an entry before a member has applied it. So for the only member, an entry that waits is
 * a write that is still under way, and a read may come before it.
 */
final class Solitude {

    private final Bearings bearings;
    private final KeyValueMachine state;
    private final Members first;

    /** The last entry that another member, or this one before its restart, may have applied. */
    private long mayBeShownIndex;

    Solitude(Bearings bearings, KeyValueMachine state) {
        this.bearings = bearings;
        this.state = state;
        this.first = bearings.members();
        this.mayBeShownIndex = bearings.lastIndex();
    }

    void turnEnds() {
        if (!isAlone()) mayBeShownIndex = bearings.lastIndex();
    }

    /** Whether the state holds everything that any caller may have seen. */
    boolean hasAllThatWasShown() {
        return isAlone() && state.applied().index() >= mayBeShownIndex;
    }

    private boolean isAlone() {
        Members members = bearings.members();
        return members.members().size() == 1 && state.members().orElse(first).equals(members);
    }
}
