package io.quorate.replica.dynamo;

import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RowTotals;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.function.Supplier;

/** Encodes a ring replica's metadata, except the ring configuration, which has its own row. */
final class RingMetadataCodec {

    private static final int JOINED = 1;
    private static final int INCOMPLETE = 2;
    private static final int DAMAGED = 3;

    private RingMetadataCodec() {}

    static void write(RowWriter to, RingMetadata metadata) {
        switch (metadata.dataState()) {
            case RingMetadata.DataState.Joined(int seat) -> to.unsignedByte(JOINED).varint(seat);
            case RingMetadata.DataState.Incomplete() -> to.unsignedByte(INCOMPLETE);
            case RingMetadata.DataState.Corrupt() -> to.unsignedByte(DAMAGED);
        }
        NodeClock clock = metadata.clock();
        List.of(clock.seen(), clock.listed(), clock.closed(), clock.pruned(), clock.strays())
                .forEach(dots -> RowCodec.write(to, dots));
        RowTotals totals = metadata.totals();
        to.fixedLong(totals.keys()).fixedLong(totals.conflicts());
        to.fixedLong(totals.bytes()).fixedLong(totals.tombstones()).fixedLong(totals.digest());
        RingMetadata.RepairBacklog backlog = metadata.backlog();
        to.varint(backlog.changesBytes()).varint(backlog.hints()).varint(backlog.hintBytes());
    }

    static RingMetadata read(RowReader from, Ring ring) {
        RingMetadata.DataState dataState = dataState(from);
        Supplier<DotSet> dots = () -> RowCodec.dots(from);
        var clock = new NodeClock(dots.get(), dots.get(), dots.get(), dots.get(), dots.get());
        var totals =
                new RowTotals(
                        from.fixedLong(),
                        from.fixedLong(),
                        from.fixedLong(),
                        from.fixedLong(),
                        from.fixedLong());
        var backlog = new RingMetadata.RepairBacklog(from.varint(), from.varint(), from.varint());
        return new RingMetadata(ring, dataState, clock, totals, backlog);
    }

    private static RingMetadata.DataState dataState(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case JOINED -> new RingMetadata.DataState.Joined(from.intVarint());
            case INCOMPLETE -> new RingMetadata.DataState.Incomplete();
            case DAMAGED -> new RingMetadata.DataState.Corrupt();
            default -> throw from.malformed("has the unknown standing " + kind);
        };
    }
}
