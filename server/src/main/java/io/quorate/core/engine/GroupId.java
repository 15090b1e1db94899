package io.quorate.core.engine;

/** One consensus group. Every peer message and every journal record names its group. */
public record GroupId(int value) implements Comparable<GroupId> {

    /** The metadata group. It lists all keyspaces, and stores those without their own group. */
    public static final GroupId FIRST = new GroupId(1);

    public GroupId {
        if (value <= 0) throw new IllegalArgumentException("a group id is positive: " + value);
    }

    public boolean isFirst() {
        return value == FIRST.value;
    }

    @Override
    public int compareTo(GroupId other) {
        return Integer.compare(value, other.value);
    }
}
