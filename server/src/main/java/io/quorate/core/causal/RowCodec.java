package io.quorate.core.causal;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/** Encodes rows and sets of dots for the store, messages and contexts. */
public final class RowCodec {

    /** The most runs of a set that can be decoded. Real sets have about one for each replica. */
    public static final int RUNS_MAX = 8_192;

    /** The most siblings of a row that can be decoded. */
    public static final int SIBLINGS_MAX = 1_024;

    private RowCodec() {}

    public static void write(RowWriter to, DotSet dots) {
        to.list(dots.runs(), run -> to.varint(run.from()).varint(run.to() - run.from()));
    }

    public static void write(RowWriter to, Row row) {
        to.list(
                row.siblings(),
                each ->
                        to.varint(each.dot().number())
                                .varint(each.stamp())
                                .optional(each.value(), to::sized));
        write(to, row.context());
    }

    public static DotSet dots(RowReader from) {
        return DotSet.of(from.list(RUNS_MAX, () -> run(from.varint(), from.varint())));
    }

    private static DotSet.Run run(long from, long length) {
        return new DotSet.Run(from, from + length);
    }

    public static Row row(RowReader from) {
        return new Row(from.list(SIBLINGS_MAX, () -> sibling(from)), dots(from));
    }

    private static Sibling sibling(RowReader from) {
        return new Sibling(new Dot(from.varint()), from.varint(), from.optional(from::sized));
    }
}
