package io.quorate.core.command;

import io.quorate.core.engine.GroupId;

/** Identifies a transaction across groups by its coordinator's sequence number, from 1. */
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
