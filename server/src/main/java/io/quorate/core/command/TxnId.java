package io.quorate.core.command;

import io.quorate.core.engine.GroupId;

/**
 * Names a transaction across groups.
 *
 * @param number counts the transactions that the coordinator has begun, from 1
 */
public record TxnId(GroupId coordinator, long number) implements Comparable<TxnId> {

    @Override
    public int compareTo(TxnId other) {
        int byGroup = coordinator.compareTo(other.coordinator);
        return byGroup != 0 ? byGroup : Long.compare(number, other.number);
    }

    /** As operators see it, such as {@code 2-17}. */
    @Override
    public String toString() {
        return coordinator.value() + "-" + number;
    }
}
