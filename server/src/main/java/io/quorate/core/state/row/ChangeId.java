package io.quorate.core.state.row;

/**
 * Identifies a change by the revision of its log entry and its position among that entry's changes.
 * It is the row key in CHANGES, the column family that logs all changes.
 *
 * @param revision the entry's revision
 * @param ordinal from 0, in the order of operations
 */
public record ChangeId(long revision, int ordinal) implements Comparable<ChangeId> {

    /** The id of a revision's first change. No change with this id needs to exist. */
    public static ChangeId first(long revision) {
        return new ChangeId(revision, 0);
    }

    @Override
    public int compareTo(ChangeId other) {
        int byRevision = Long.compare(revision, other.revision);
        return byRevision != 0 ? byRevision : Integer.compare(ordinal, other.ordinal);
    }
}
