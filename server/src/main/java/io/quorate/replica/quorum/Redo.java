package io.quorate.replica.quorum;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.Edit;
import io.quorate.core.dynamo.Hint;
import io.quorate.core.dynamo.Ledger;
import io.quorate.core.dynamo.RingEffect;
import io.quorate.core.store.Family;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.StoreBatch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The redo record that a ring writes to the journal: the store's batch itself. So applying it, at once or after a
 * crash, reads nothing and decides nothing.
 */
final class Redo {

    private static final int END = 0;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int DELETE_RANGE = 3;
    private static final int USUAL_BYTES = 512;

    /** So many hints in a row are deleted as a range. */
    private static final int RANGE_HINTS_MIN = 16;

    /** Changes no row. */
    static final Bytes NOTHING = Bytes.wrap(new byte[] {END});

    private final RowWriter to = new RowWriter(USUAL_BYTES);
    private final Map<Integer, List<Dots.Run>> droppedHints = new TreeMap<>();

    private Redo() {}

    /**
     * @param journalledEdition that of the last ring that an entry has had
     */
    static Bytes encode(RingEffect.Keep keep, long journalledEdition) {
        var redo = new Redo();
        keep.edits().forEach(redo::add);
        redo.droppedHints.forEach((seat, runs) -> redo.dropHints(seat, Dots.of(runs)));
        Ledger ledger = keep.ledger();
        redo.put(Family.META, Layout.LEDGER, value -> LedgerCodec.write(value, ledger));
        if (ledger.ring().edition() != journalledEdition) {
            redo.put(Family.META, Layout.RING, value -> RingCodec.write(value, ledger.ring()));
        }
        return redo.to.unsignedByte(END).done();
    }

    private void add(Edit edit) {
        switch (edit) {
            case Edit.SetRow(Bytes key, Row after) -> {
                Bytes place = Layout.place(key);
                if (after.equals(Row.NONE)) delete(Family.LATEST, place);
                else put(Family.LATEST, place, value -> RowCodec.write(value, after));
                if (after.hasRemains()) put(Family.META, place, _ -> {});
            }
            case Edit.DropRemains(Bytes key) -> delete(Family.META, Layout.place(key));
            case Edit.DropRow(Bytes key) -> {
                delete(Family.LATEST, Layout.place(key));
                delete(Family.META, Layout.place(key));
            }
            case Edit.ListChange(Dot dot, Bytes key) ->
                    put(Family.CHANGES, Layout.number(dot.number()), value -> value.raw(key));
            case Edit.DropChanges(Dots dots) -> {
                for (Dots.Run run : dots.runs()) {
                    deleteRange(Family.CHANGES, Layout.number(run.from()), Layout.number(run.to()));
                }
            }
            case Edit.SetHint(Hint hint) ->
                    put(
                            Family.HISTORY,
                            Layout.place(hint.id()),
                            value -> new MessageWriter(value).hint(hint));
            case Edit.DropHint(Hint.Id(int seat, Dot dot)) ->
                    droppedHints
                            .computeIfAbsent(seat, _ -> new ArrayList<>())
                            .addAll(Dots.of(dot).runs());
        }
    }

    /**
     * Each page of hints is read from the front, and RocksDB steps over every single delete there.
     * It jumps over a range. No batch both sets and drops a hint, so these may come last.
     */
    private void dropHints(int seat, Dots dots) {
        for (Dots.Run run : dots.runs()) {
            if (run.to() - run.from() >= RANGE_HINTS_MIN) {
                deleteRange(
                        Family.HISTORY, Layout.hint(seat, run.from()), Layout.hint(seat, run.to()));
            } else {
                for (long dot = run.from(); dot < run.to(); dot++)
                    delete(Family.HISTORY, Layout.hint(seat, dot));
            }
        }
    }

    private void put(Family family, Bytes place, Consumer<RowWriter> content) {
        var value = new RowWriter(USUAL_BYTES);
        content.accept(value);
        to.unsignedByte(PUT).choice(family).sized(place).sized(value.done());
    }

    private void delete(Family family, Bytes place) {
        to.unsignedByte(DELETE).choice(family).sized(place);
    }

    private void deleteRange(Family family, Bytes from, Bytes end) {
        to.unsignedByte(DELETE_RANGE).choice(family).sized(from).sized(end);
    }

    /** Adds the changes to a batch, with the index of the entry that has completed them. */
    static void play(long index, Bytes redo, StoreBatch batch) {
        var from = new RowReader(redo, "an entry of a ring");
        for (int kind = from.unsignedByte(); kind != END; kind = from.unsignedByte()) {
            Family family = from.choice(Family.values());
            Bytes place = from.sized();
            switch (kind) {
                case PUT -> set(batch, family, place, from.sized());
                case DELETE -> batch.delete(family, place);
                case DELETE_RANGE -> batch.deleteRange(family, place, from.sized());
                default -> throw from.broken("has the unknown change " + kind);
            }
        }
        set(batch, Family.META, Layout.APPLIED, Layout.number(index));
    }

    /** Adds the metadata and its ring to a batch, without an entry. */
    static void set(StoreBatch batch, Ledger ledger) {
        var figures = new RowWriter(USUAL_BYTES);
        LedgerCodec.write(figures, ledger);
        set(batch, Family.META, Layout.LEDGER, figures.done());
        var ring = new RowWriter(USUAL_BYTES);
        RingCodec.write(ring, ledger.ring());
        set(batch, Family.META, Layout.RING, ring.done());
    }

    private static void set(StoreBatch batch, Family family, Bytes place, Bytes value) {
        batch.put(family, place, value, Layout.checksum(place, value), Bytes.EMPTY);
    }
}
