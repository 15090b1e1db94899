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

import java.util.function.Consumer;

/**
 * What a ring writes to the journal: the store's batch itself. So applying it, at once or after a
 * crash, reads nothing and decides nothing.
 */
final class Redo {

    private static final int END = 0;
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int DELETE_RANGE = 3;
    private static final int USUAL_BYTES = 512;

    /** Changes no row. */
    static final Bytes NOTHING = Bytes.wrap(new byte[] {END});

    private final RowWriter to = new RowWriter(USUAL_BYTES);

    private Redo() {}

    /**
     * @param journalledEdition that of the last ring that an entry has had
     */
    static Bytes encode(RingEffect.Keep keep, long journalledEdition) {
        var redo = new Redo();
        keep.edits().forEach(redo::add);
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
                    to.unsignedByte(DELETE_RANGE).choice(Family.CHANGES);
                    to.sized(Layout.number(run.from())).sized(Layout.number(run.to()));
                }
            }
            case Edit.SetHint(Hint hint) ->
                    put(
                            Family.HISTORY,
                            Layout.place(hint.id()),
                            value -> new MessageWriter(value).hint(hint));
            case Edit.DropHint(Hint.Id id) -> delete(Family.HISTORY, Layout.place(id));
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

    private static void set(StoreBatch batch, Family family, Bytes place, Bytes value) {
        batch.put(family, place, value, Layout.checksum(place, value), Bytes.EMPTY);
    }
}
