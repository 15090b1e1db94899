package io.quorate.replica.standby;

import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.LogTail;
import io.quorate.core.engine.MembersCodec;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;

/** Encodes uncommitted entries and their summaries, for the {@link StandbyCodec}. */
final class TailCodec {

    private TailCodec() {}

    static void write(RowWriter to, TailSummary tail) {
        write(to.node(tail.replica()).choice(tail.engine()), tail.applied());
        to.list(
                tail.runs(),
                run ->
                        to.varint(run.first())
                                .varint(run.last())
                                .varint(run.term())
                                .varint(run.round()));
        to.sized(tail.members().encode());
    }

    static TailSummary summary(RowReader from) {
        return new TailSummary(
                from.node(),
                from.choice(EngineKind.values()),
                id(from),
                from.list(() ->
                        new TailSummary.Run(
                                from.varint(), from.varint(), from.varint(), from.varint())),
                MembersCodec.read(from.sized())
                        .orElseThrow(() -> from.malformed("has no members")));
    }

    static void write(RowWriter to, List<LogTail.Accepted> entries) {
        to.list(
                entries,
                accepted -> {
                    Entry entry = accepted.entry();
                    write(to, entry.id()).choice(entry.kind()).sized(entry.payload());
                    to.varint(accepted.round());
                });
    }

    static List<LogTail.Accepted> entries(RowReader from) {
        return from.list(() -> new LogTail.Accepted(entry(from), from.varint()));
    }

    private static Entry entry(RowReader from) {
        return new Entry(id(from), from.choice(Entry.Kind.values()), from.sized());
    }

    private static RowWriter write(RowWriter to, LogId id) {
        return to.varint(id.term()).varint(id.index());
    }

    private static LogId id(RowReader from) {
        return new LogId(from.varint(), from.varint());
    }
}
