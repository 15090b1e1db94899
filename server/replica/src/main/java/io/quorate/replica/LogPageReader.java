package io.quorate.replica;

import io.quorate.core.command.Limits;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Entry;

import java.util.List;
import java.util.function.Consumer;

/** Reads pages of a replica's log from the journal, for a caller that polls. */
final class LogPageReader {

    /** The ticket of its reads. The tickets of an engine are positive. */
    static final long TICKET = -1;

    private final Consumer<Effect.FetchEntries> journal;
    private List<Entry> page = List.of();
    private boolean isReading;

    LogPageReader(Consumer<Effect.FetchEntries> journal) {
        this.journal = journal;
    }

    /** Takes the page that begins at {@code from} if it has arrived, and otherwise asks for it. */
    List<Entry> poll(long from, long to) {
        List<Entry> arrived = page;
        page = List.of();
        if (!arrived.isEmpty() && arrived.getFirst().index() == from) return arrived;
        if (!isReading)
            journal.accept(new Effect.FetchEntries(TICKET, from, to, Limits.APPLY_BYTES_MAX));
        isReading = true;
        return List.of();
    }

    void fetched(List<Entry> entries) {
        page = entries;
        isReading = false;
    }
}
