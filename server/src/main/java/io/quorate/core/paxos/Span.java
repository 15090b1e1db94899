package io.quorate.core.paxos;

import io.quorate.core.engine.Entry;

import java.util.List;

/** The slots from a first to a last, both included. */
public record Span(long first, long last) {

    static Span of(List<Entry> consecutive) {
        return new Span(consecutive.getFirst().index(), consecutive.getLast().index());
    }
}
