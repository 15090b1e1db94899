package io.quorate.core.causal;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;
import java.util.OptionalInt;

/** Encodes rings and their changes for commands, rows and messages. */
public final class RingCodec {

    private static final int FOLLOW = 1;
    private static final int JOINED = 2;
    private static final int LEFT = 3;
    private static final int ADOPT = 4;
    private static final int ADVANCE = 5;
    private static final int RECOVER = 6;

    /**
     * The first value in the encoding of a ring (replica set) whose quorums or replicas were ever
     * changed. An unchanged ring starts with its replica count instead, which is never 0.
     */
    private static final int ALTERED = 0;

    private RingCodec() {}

    public static void write(RowWriter to, Ring ring) {
        if (ring.isAltered()) to.varint(ALTERED);
        write(to, ring.settings()).raw(ring.secret()).varint(ring.version());
        to.list(ring.seats(), seat -> to.node(seat.node()).choice(seat.stage()));
        if (ring.isAltered()) write(to.varint(ring.founders()), ring.target());
    }

    private static RowWriter write(RowWriter to, RingSettings settings) {
        return to.varint(settings.copies())
                .varint(settings.r())
                .varint(settings.w())
                .choice(settings.conflict());
    }

    public static void write(RowWriter to, Optional<Ring.Target> target) {
        to.optional(target, its -> write(to, its.settings()).list(its.replicas(), to::node));
    }

    public static void write(RowWriter to, RingChange change) {
        switch (change) {
            case RingChange.Follow() -> to.unsignedByte(FOLLOW);
            case RingChange.Joined(int seat) -> to.unsignedByte(JOINED).varint(seat);
            case RingChange.Left(int seat) -> to.unsignedByte(LEFT).varint(seat);
            case RingChange.Adopt(Ring later) -> write(to.unsignedByte(ADOPT), later);
            case RingChange.Advance(long version) -> to.unsignedByte(ADVANCE).varint(version);
            case RingChange.Recover() -> to.unsignedByte(RECOVER);
        }
    }

    public static Ring ring(RowReader from) {
        int first = from.intVarint();
        boolean isAltered = first == ALTERED;
        return new Ring(
                settings(isAltered ? from.intVarint() : first, from),
                from.take(Ring.SECRET_BYTES),
                from.varint(),
                from.list(Dot.SEATS_MAX, () -> seat(from)),
                isAltered ? OptionalInt.of(from.intVarint()) : OptionalInt.empty(),
                isAltered ? target(from) : Optional.empty());
    }

    private static RingSettings settings(int copies, RowReader from) {
        int r = from.intVarint();
        int w = from.intVarint();
        return new RingSettings(copies, r, w, from.choice(RingSettings.Conflict.values()));
    }

    public static Optional<Ring.Target> target(RowReader from) {
        return from.optional(() ->
                new Ring.Target(
                        settings(from.intVarint(), from),
                        from.list(RingSettings.COPIES_MAX, from::node)));
    }

    private static Ring.Seat seat(RowReader from) {
        return new Ring.Seat(from.node(), from.choice(Ring.Stage.values()));
    }

    public static RingChange change(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case FOLLOW -> new RingChange.Follow();
            case JOINED -> new RingChange.Joined(from.intVarint());
            case LEFT -> new RingChange.Left(from.intVarint());
            case ADOPT -> new RingChange.Adopt(ring(from));
            case ADVANCE -> new RingChange.Advance(from.varint());
            case RECOVER -> new RingChange.Recover();
            default -> throw from.malformed("has the unknown change of a ring " + kind);
        };
    }
}
