package io.quorate.replica.node;

import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.JournalQueue.Request;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Group commit across groups: submits the journal requests of one scheduler pass as one batch, so
 * that a fast disk does not get an fsync per turn. The last turn of a pass submits at once, so a
 * lone group applies entries while the disk works. Owned by the event loop.
 */
public final class JournalBatcher implements JournalPort {

    private final Consumer<List<Request>> journal;
    private final BooleanSupplier hasTurnsLeft;
    private List<Request> batch = new ArrayList<>();

    /**
     * @param hasTurnsLeft whether the current pass may give another group a turn
     */
    public JournalBatcher(Consumer<List<Request>> journal, BooleanSupplier hasTurnsLeft) {
        this.journal = journal;
        this.hasTurnsLeft = hasTurnsLeft;
    }

    @Override
    public void submit(Request request) {
        batch.add(request);
        if (!hasTurnsLeft.getAsBoolean()) flush();
    }

    /** Submits the batch, because the pass has ended. */
    public void flush() {
        if (batch.isEmpty()) return;
        journal.accept(batch);
        batch = new ArrayList<>();
    }
}
