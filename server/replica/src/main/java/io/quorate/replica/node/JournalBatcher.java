package io.quorate.replica.node;

import io.quorate.replica.api.JournalPort;
import io.quorate.replica.journal.JournalQueue.Request;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Group commit across consensus groups: collects the journal requests of all replicas that run in
 * one scheduler pass, and submits them together. Otherwise a fast disk would get one fsync per
 * replica. The last replica of a pass submits at once, so that it can apply entries while the disk
 * works. Owned by the event loop.
 */
public final class JournalBatcher implements JournalPort {

    private final Consumer<List<Request>> journal;
    private final BooleanSupplier hasTurnsLeft;
    private List<Request> batch = new ArrayList<>();

    /** {@code hasTurnsLeft} says whether another replica may still run in this scheduler pass. */
    public JournalBatcher(Consumer<List<Request>> journal, BooleanSupplier hasTurnsLeft) {
        this.journal = journal;
        this.hasTurnsLeft = hasTurnsLeft;
    }

    @Override
    public void submit(Request request) {
        batch.add(request);
        if (!hasTurnsLeft.getAsBoolean()) flush();
    }

    /** Submits the collected writes to the journal. Called after each pass over the replicas. */
    public void flush() {
        if (batch.isEmpty()) return;
        journal.accept(batch);
        batch = new ArrayList<>();
    }
}
