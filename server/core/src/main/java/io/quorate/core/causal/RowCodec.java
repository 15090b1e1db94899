package io.quorate.core.causal;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;

/** Encodes rows and sets of write ids (dots), for the store, messages and causal contexts. */
public final class RowCodec {

    /** The most ranges in a decoded set of write ids. Real sets have about one per replica. */
    public static final int RUNS_MAX = 8_192;

    /** The most concurrent values of a key. Older releases cannot decode a row with more. */
    public static final int SIBLINGS_MAX = 1_024;

    /** The sibling limit for the row of a set, which has one sibling per element. */
    public static final int SET_SIBLINGS_MAX = 8_192;

    private static final int DELETE = 0;
    private static final int VALUE = 1;

    /** The type tag of a sibling whose value expires. Used since cluster version 7. */
    private static final int EXPIRING_VALUE = 2;

    private RowCodec() {}

    public static void write(RowWriter to, DotSet dots) {
        to.list(dots.runs(), run -> to.varint(run.from()).varint(run.to() - run.from()));
    }

    public static void write(RowWriter to, Row row) {
        to.list(row.siblings(), each -> write(to, each));
        write(to, row.context());
    }

    private static void write(RowWriter to, Sibling sibling) {
        to.varint(sibling.dot().number()).varint(sibling.stamp());
        if (sibling.isDelete()) to.unsignedByte(DELETE);
        else if (sibling.expiresMillis() == 0)
            to.unsignedByte(VALUE).sized(sibling.value().orElseThrow());
        else
            to.unsignedByte(EXPIRING_VALUE)
                    .sized(sibling.value().orElseThrow())
                    .varint(sibling.expiresMillis());
    }

    public static DotSet dots(RowReader from) {
        return DotSet.of(from.list(RUNS_MAX, () -> run(from.varint(), from.varint())));
    }

    private static DotSet.Run run(long from, long length) {
        return new DotSet.Run(from, from + length);
    }

    public static Row row(RowReader from) {
        return new Row(from.list(SET_SIBLINGS_MAX, () -> sibling(from)), dots(from));
    }

    private static Sibling sibling(RowReader from) {
        var dot = new Dot(from.varint());
        long stamp = from.varint();
        int kind = from.unsignedByte();
        return switch (kind) {
            case DELETE -> new Sibling(dot, stamp, Optional.empty());
            case VALUE -> new Sibling(dot, stamp, Optional.of(from.sized()));
            case EXPIRING_VALUE ->
                    new Sibling(dot, stamp, Optional.of(from.sized()), from.varint());
            default -> throw from.malformed("has the unknown kind of sibling " + kind);
        };
    }
}
