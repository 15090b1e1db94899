package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What became of the entries that an import has dealt with, in all its runs. */
public final class Tally {

    /** The field with the last stored key that does not expire; empty if there is none. */
    static final String WITNESS = "witness";

    private final Map<Fate, Long> counts = new EnumMap<>(Fate.class);
    private long bytes;
    private Bytes lastKey = Bytes.EMPTY;
    private Bytes witness = Bytes.EMPTY;

    void add(Entry entry, Fate fate) {
        counts.merge(fate, 1L, Long::sum);
        if (fate == Fate.STORED) bytes += entry.bytes();
        if (fate == Fate.STORED && entry.life() instanceof Life.Endless) witness = entry.key();
        lastKey = entry.key();
    }

    public long count(Fate fate) {
        return counts.getOrDefault(fate, 0L);
    }

    /** The reasons for which keys were refused. */
    public List<Fate> refusals() {
        return Arrays.stream(Fate.values())
                .filter(fate -> fate.isRefusal() && count(fate) > 0)
                .toList();
    }

    /** The size of the stored keys and values. */
    public long bytes() {
        return bytes;
    }

    Source.Position position(long revision) {
        long entries = counts.values().stream().mapToLong(Long::longValue).sum();
        return new Source.Position(revision, entries, lastKey);
    }

    void write(JsonGenerator json) throws IOException {
        for (Fate fate : Fate.values()) json.writeNumberField(fate.name(), count(fate));
        json.writeNumberField("bytes", bytes);
        json.writeBinaryField("last_key", lastKey.toArray());
        json.writeBinaryField(WITNESS, witness.toArray());
    }

    void restore(Fields saved) throws JsonParseException {
        for (Fate fate : Fate.values()) counts.put(fate, saved.count(fate.name()));
        bytes = saved.count("bytes");
        lastKey = saved.base64("last_key");
        witness = saved.base64(WITNESS);
    }
}
