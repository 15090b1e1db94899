package io.quorate.core.state.table;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;

/** A queue of ids, ordered by their deadlines on the replicated clock (log time). */
public final class DeadlineQueue {

    /** An id and its deadline. The earliest sorts first. */
    record Due(long deadline, long id) implements Comparable<Due> {

        @Override
        public int compareTo(Due other) {
            int byDeadline = Long.compare(deadline, other.deadline);
            return byDeadline != 0 ? byDeadline : Long.compare(id, other.id);
        }
    }

    private final TreeSet<Due> due = new TreeSet<>();

    void add(long id, long deadline) {
        due.add(new Due(deadline, id));
    }

    void remove(long id, long deadline) {
        due.remove(new Due(deadline, id));
    }

    /** The earliest deadline; empty if there is none. */
    OptionalLong next() {
        return due.isEmpty() ? OptionalLong.empty() : OptionalLong.of(due.first().deadline());
    }

    /** The id with the earliest deadline, if it is due at {@code now}. */
    Optional<Due> first(long now) {
        return due.isEmpty() || due.first().deadline() > now
                ? Optional.empty()
                : Optional.of(due.first());
    }

    /** The earlier of two deadlines; empty if both are empty. */
    public static OptionalLong earlier(OptionalLong one, OptionalLong other) {
        if (one.isEmpty()) return other;
        return other.isEmpty() || one.getAsLong() <= other.getAsLong() ? one : other;
    }
}
