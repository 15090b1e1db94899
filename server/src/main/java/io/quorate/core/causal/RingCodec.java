package io.quorate.core.causal;

import io.quorate.core.NodeId;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/** Encodes rings and their changes for commands, rows and messages. */
public final class RingCodec {

    private static final int FOLLOW = 1;
    private static final int JOINED = 2;
    private static final int LEFT = 3;
    private static final int ADOPT = 4;

    private RingCodec() {}

    public static void write(RowWriter to, Ring ring) {
        RingSettings settings = ring.settings();
        to.varint(settings.copies()).varint(settings.r()).varint(settings.w());
        to.choice(settings.conflict()).raw(ring.secret()).varint(ring.version());
        to.list(ring.seats(), seat -> to.text(seat.node().name()).choice(seat.stage()));
    }

    public static void write(RowWriter to, RingChange change) {
        switch (change) {
            case RingChange.Follow() -> to.unsignedByte(FOLLOW);
            case RingChange.Joined(int seat) -> to.unsignedByte(JOINED).varint(seat);
            case RingChange.Left(int seat) -> to.unsignedByte(LEFT).varint(seat);
            case RingChange.Adopt(Ring later) -> write(to.unsignedByte(ADOPT), later);
        }
    }

    public static Ring ring(RowReader from) {
        return new Ring(
                new RingSettings(
                        from.intVarint(),
                        from.intVarint(),
                        from.intVarint(),
                        from.choice(RingSettings.Conflict.values())),
                from.take(Ring.SECRET_BYTES),
                from.varint(),
                from.list(Dot.SEATS_MAX, () -> seat(from)));
    }

    private static Ring.Seat seat(RowReader from) {
        return new Ring.Seat(new NodeId(from.text()), from.choice(Ring.Stage.values()));
    }

    public static RingChange change(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case FOLLOW -> new RingChange.Follow();
            case JOINED -> new RingChange.Joined(from.intVarint());
            case LEFT -> new RingChange.Left(from.intVarint());
            case ADOPT -> new RingChange.Adopt(ring(from));
            default -> throw from.malformed("has the unknown change of a ring " + kind);
        };
    }
}
