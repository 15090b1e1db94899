package io.quorate.core.command;

import io.quorate.core.engine.GroupId;

/** A cross-group transaction's id: its coordinating group, and a number that counts from 1. */
public record TxnId(GroupId coordinator, long number) implements Comparable<TxnId> {

    /** A generation has 2^48 numbers, which is enough for the jumps of 65,535 recoveries. */
    private static final int GENERATION_SHIFT = 48;

    /** How often the coordinator had lost its data when it began this transaction. */
    public int generation() {
        return generationOf(number);
    }

    public static int generationOf(long number) {
        return (int) (number >>> GENERATION_SHIFT);
    }

    /** The number from which a generation counts. No transaction has it. */
    public static long firstNumberOf(int generation) {
        return (long) generation << GENERATION_SHIFT;
    }

    @Override
    public int compareTo(TxnId other) {
        int byGroup = coordinator.compareTo(other.coordinator);
        return byGroup != 0 ? byGroup : Long.compare(number, other.number);
    }

    /** The id as operators see it, such as {@code 2-17}. */
    @Override
    public String toString() {
        return coordinator.value() + "-" + number;
    }
}
