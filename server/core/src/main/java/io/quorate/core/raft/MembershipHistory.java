package io.quorate.core.raft;

import io.quorate.core.InvariantViolation;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.vote.Quorums;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;

/**
 * The memberships in the log. "A server always uses the latest configuration in its log, regardless
 * of whether the entry is committed" (section 6). If the latest membership is truncated, the
 * previous one applies again. So each membership is kept until a later one is committed.
 */
final class MembershipHistory {

    private record Known(long index, Members members, Quorums quorums) {}

    private final ArrayDeque<Known> known = new ArrayDeque<>();

    /**
     * @param index the index of the membership's entry, or the last applied index if the membership
     *     comes from the state machine
     */
    MembershipHistory(long index, Members members) {
        known.add(new Known(index, members, Quorums.of(members)));
    }

    /**
     * Records that a snapshot has replaced the log up to an index. The snapshot's membership
     * replaces all memberships up to that index, committed or not. Later ones stay if they are
     * still in the log.
     *
     * @param members the snapshot's membership; empty if the group still had its initial one
     * @param lastIndex the current end of the log
     */
    void rebase(long index, Members members, long lastIndex) {
        Members there = members.isEmpty() ? known.peekFirst().members() : members;
        known.removeIf(each -> each.index() <= index || each.index() > lastIndex);
        known.addFirst(new Known(index, there, Quorums.of(there)));
    }

    /** Adds the membership of a newly appended entry. It takes effect at once. */
    void append(Entry entry) {
        InvariantViolation.require(
                entry.index() > index(), "%s does not follow %d", entry.id(), index());
        Members members = Members.of(entry);
        known.addLast(new Known(entry.index(), members, Quorums.of(members)));
    }

    /** Forgets the memberships from this index on. Returns whether the current one changed. */
    boolean truncate(long from) {
        int before = known.size();
        while (known.size() > 1 && known.peekLast().index() >= from) known.removeLast();
        return known.size() < before;
    }

    /** Forgets the memberships before the last committed one. No truncation can go back to them. */
    void commit(long index) {
        while (known.size() > 1) {
            Known first = known.removeFirst();
            if (known.peekFirst().index() > index) {
                known.addFirst(first);
                return;
            }
        }
    }

    Members current() {
        return known.peekLast().members();
    }

    Quorums quorums() {
        return known.peekLast().quorums();
    }

    /** The index of the current membership. */
    long index() {
        return known.peekLast().index();
    }

    /** The last membership that is known to be committed. */
    Members committed() {
        return known.peekFirst().members();
    }

    /**
     * The previous membership, which applies again if the current one is truncated from the log.
     * Empty if that cannot happen. The previous membership is always committed, even if this server
     * does not know that yet: a leader appends a change only after the one before it commits.
     */
    Optional<Quorums> previous() {
        if (!isUncommitted()) return Optional.empty();
        Iterator<Known> fromLast = known.descendingIterator();
        fromLast.next();
        return Optional.of(fromLast.next().quorums());
    }

    /** Whether the latest membership is not known to be committed, and so may be truncated. */
    boolean isUncommitted() {
        return known.size() > 1;
    }
}
