package io.quorate.core.state.row;

/**
 * Identifies a change by its log entry's revision and its position (from 0) in that entry's order
 * of operations. It is the row key in CHANGES, the column family that logs all changes.
 */
public record ChangeId(long revision, int ordinal) implements Comparable<ChangeId> {

    /** The id that a revision's first change would have, whether or not that change exists. */
    public static ChangeId first(long revision) {
        return new ChangeId(revision, 0);
    }

    @Override
    public int compareTo(ChangeId other) {
        int byRevision = Long.compare(revision, other.revision);
        return byRevision != 0 ? byRevision : Integer.compare(ordinal, other.ordinal);
    }
}
