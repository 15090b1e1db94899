package io.quorate.core.paxos.slot;

import io.quorate.core.engine.Entry;

import java.util.List;

/** The slots from a first to a last, both included. */
public record SlotRange(long first, long last) {

    public static SlotRange of(List<Entry> consecutive) {
        return new SlotRange(consecutive.getFirst().index(), consecutive.getLast().index());
    }
}
