package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingCodec;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;
import io.quorate.core.engine.MembersCodec;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.nio.charset.StandardCharsets;

/** Encodes a route for commands and rows: one byte for its kind, and then its fields. */
public final class RouteCodec {

    private static final int IN_GROUP = 1;
    private static final int ON_RING = 2;

    private RouteCodec() {}

    public static void write(RowWriter to, Route route) {
        switch (route) {
            case Route.InGroup(EngineKind engine, Members founders) ->
                    to.unsignedByte(IN_GROUP)
                            .sized(Bytes.utf8(engine.word()))
                            .sized(founders.encode());
            case Route.OnRing(Ring ring) -> RingCodec.write(to.unsignedByte(ON_RING), ring);
        }
    }

    public static Route read(RowReader from) {
        int kind = from.unsignedByte();
        return switch (kind) {
            case IN_GROUP -> new Route.InGroup(engine(from), MembersCodec.decode(from.sized()));
            case ON_RING -> new Route.OnRing(RingCodec.ring(from));
            default -> throw from.malformed("has the unknown route " + kind);
        };
    }

    private static EngineKind engine(RowReader from) {
        String word = new String(from.sized().toArray(), StandardCharsets.US_ASCII);
        return EngineKind.named(word)
                .orElseThrow(() -> from.malformed("has the unknown engine " + word));
    }

    public static GroupId group(RowReader from) {
        int number = from.intVarint();
        if (number == 0) throw from.malformed("names the group 0");
        return new GroupId(number);
    }
}
