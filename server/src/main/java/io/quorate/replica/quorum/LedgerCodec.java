package io.quorate.replica.quorum;

import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.Clock;
import io.quorate.core.dynamo.Ledger;
import io.quorate.core.dynamo.Totals;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;

/** Encodes the metadata without its ring, which rarely changes and has a row of its own. */
final class LedgerCodec {

    private static final int JOINED = 1;
    private static final int INCOMPLETE = 2;
    private static final int DAMAGED = 3;

    private LedgerCodec() {}

    static void write(RowWriter to, Ledger ledger) {
        switch (ledger.standing()) {
            case Ledger.Standing.Joined(int seat) -> to.unsignedByte(JOINED).varint(seat);
            case Ledger.Standing.Incomplete() -> to.unsignedByte(INCOMPLETE);
            case Ledger.Standing.Damaged() -> to.unsignedByte(DAMAGED);
        }
        Clock clock = ledger.clock();
        for (Dots dots :
                List.of(
                        clock.seen(),
                        clock.listed(),
                        clock.closed(),
                        clock.pruned(),
                        clock.strays())) {
            RowCodec.write(to, dots);
        }
        Totals totals = ledger.totals();
        to.fixedLong(totals.keys()).fixedLong(totals.conflicts());
        to.fixedLong(totals.bytes()).fixedLong(totals.remains()).fixedLong(totals.digest());
        Ledger.Burden burden = ledger.burden();
        to.varint(burden.changesBytes()).varint(burden.hints()).varint(burden.hintBytes());
    }

    static Ledger read(RowReader from, Ring ring) {
        return new Ledger(
                ring,
                standing(from),
                new Clock(
                        RowCodec.dots(from),
                        RowCodec.dots(from),
                        RowCodec.dots(from),
                        RowCodec.dots(from),
                        RowCodec.dots(from)),
                new Totals(
                        from.fixedLong(),
                        from.fixedLong(),
                        from.fixedLong(),
                        from.fixedLong(),
                        from.fixedLong()),
                new Ledger.Burden(from.varint(), from.varint(), from.varint()));
    }

    private static Ledger.Standing standing(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case JOINED -> new Ledger.Standing.Joined(from.intVarint());
            case INCOMPLETE -> new Ledger.Standing.Incomplete();
            case DAMAGED -> new Ledger.Standing.Damaged();
            default -> throw from.broken("has the unknown standing " + kind);
        };
    }
}
