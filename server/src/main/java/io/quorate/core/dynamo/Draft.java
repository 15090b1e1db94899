package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.Share;
import io.quorate.core.causal.Row;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The write buffer: the state with all edits, including those that are not synced yet. Later writes build on it. Only
 * the state that is {@linkplain #shown durable} may leave this member.
 */
final class Draft {

    /** What an edit or a waiting action is taken to cost besides its keys and values. */
    private static final int OVERHEAD_BYTES = 64;

    /** One journal entry. */
    private static final class Batch {
        private final List<Edit> edits = new ArrayList<>();
        private final List<Runnable> afterwards = new ArrayList<>();
        private Ledger ledger;
        private long bytes;
    }

    private record Unkept(Row row, Batch batch) {}

    private final Rows stored;
    private final RingLimits limits;
    private final Share memory;
    private final Agenda agenda;
    private final Consumer<RingEffect> effects;
    private final SortedMap<Bytes, Unkept> rows = new TreeMap<>();
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private boolean isLastOpen;
    private long unkeptBytes;
    private Ledger shown;

    Draft(
            Ledger kept,
            Rows stored,
            RingLimits limits,
            Share memory,
            Agenda agenda,
            Consumer<RingEffect> effects) {
        this.shown = kept;
        this.stored = stored;
        this.limits = limits;
        this.memory = memory;
        this.agenda = agenda;
        this.effects = effects;
    }

    /** The metadata of the stored rows. */
    Ledger shown() {
        return shown;
    }

    Ledger ledger() {
        return batches.isEmpty() ? shown : batches.getLast().ledger;
    }

    Clock clock() {
        return ledger().clock();
    }

    /** A row as it will be stored. */
    Row row(Bytes key) {
        Unkept unkept = rows.get(key);
        return unkept == null ? stored.row(key) : unkept.row;
    }

    /** The first rows between two keys as they will be stored. */
    Page page(Bytes from, Optional<Bytes> to) {
        Page page = stored.page(Span.between(from, to), clock().seen());
        Span reached = Span.between(from, page.next().or(() -> to));
        SortedMap<Bytes, Row> all = new TreeMap<>(page.rows());
        rows.tailMap(from).keySet().stream()
                .takeWhile(reached::contains)
                .forEach(key -> all.put(key, row(key)));
        return new Page(all, page.next(), page.seen());
    }

    void change(Ledger next) {
        change(next, List.of(), 0);
    }

    /** Makes edits of about this size, which are atomic with their metadata. */
    void change(Ledger next, List<Edit> edits, long bytes) {
        if (isLastOpen && batches.getLast().bytes + bytes > limits.pageBytes()) seal();
        if (!isLastOpen) batches.add(new Batch());
        isLastOpen = true;
        Batch batch = batches.getLast();
        batch.ledger = next;
        batch.edits.addAll(edits);
        weigh(bytes + (long) OVERHEAD_BYTES * edits.size());
        for (Edit edit : edits) {
            if (edit instanceof Edit.SetRow set)
                rows.put(set.key(), new Unkept(set.after(), batch));
        }
    }

    /** Runs an action when all edits so far are durable and applied to the store. */
    void onceKept(Runnable action) {
        if (batches.isEmpty()) {
            agenda.soon(action);
        } else {
            batches.getLast().afterwards.add(action);
            weigh(OVERHEAD_BYTES);
        }
    }

    private void weigh(long bytes) {
        batches.getLast().bytes += bytes;
        unkeptBytes += bytes;
        memory.hold(unkeptBytes);
    }

    boolean isCongested() {
        return unkeptBytes > memory.room();
    }

    /** Sends the open edits to the journal. */
    void seal() {
        if (isLastOpen) effects.accept(new RingEffect.Keep(batches.getLast().edits, ledger()));
        isLastOpen = false;
    }

    void kept() {
        Batch batch = batches.remove();
        shown = batch.ledger;
        unkeptBytes -= batch.bytes;
        memory.hold(unkeptBytes);
        for (Edit edit : batch.edits) {
            if (edit instanceof Edit.SetRow set)
                rows.remove(set.key(), new Unkept(set.after(), batch));
        }
        batch.afterwards.forEach(agenda::soon);
    }
}
