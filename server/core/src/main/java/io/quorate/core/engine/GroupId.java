package io.quorate.core.engine;

import io.quorate.core.NodeId;

/** One consensus group. Every peer message and every journal record names its group. */
public record GroupId(int value) implements Comparable<GroupId> {

    /**
     * Group 1 has the cluster's members, users and keyspaces, and the keys of all keyspaces without
     * a group of their own.
     */
    public static final GroupId FIRST = new GroupId(1);

    /** The numbers of groups stay below this. Those above it name the logs of numbered replicas. */
    public static final int REPLICA_LOGS_FROM = 1_000_000_000;

    public GroupId {
        if (value <= 0) throw new IllegalArgumentException("a group id is positive: " + value);
    }

    public boolean isFirst() {
        return value == FIRST.value;
    }

    /**
     * The number under which a replica of this group keeps its journal records and its files. A
     * numbered replica has one of its own, so it never reads what an earlier replica left behind.
     */
    public GroupId logOf(NodeId replica) {
        int number = replica.replicaNumber();
        return number == 0 ? this : new GroupId(REPLICA_LOGS_FROM + number);
    }

    @Override
    public int compareTo(GroupId other) {
        return Integer.compare(value, other.value);
    }
}
