package io.quorate.core.command;

import io.quorate.core.engine.GroupId;

/** A cross-group transaction's id: its coordinating group, and a number that counts from 1. */
public record TxnId(GroupId coordinator, long number) implements Comparable<TxnId> {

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
