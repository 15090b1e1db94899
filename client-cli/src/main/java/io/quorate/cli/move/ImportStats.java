package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.JsonFields;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.Source;
import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** What became of the entries that an import has dealt with, in all its runs. */
public final class ImportStats {

    /**
     * The checkpoint's field for the last stored key without a TTL; empty if there is none. A
     * resumed import checks that this key still exists, to detect a wiped cluster.
     */
    static final String WITNESS = "witness";

    private final Map<KeyOutcome, Long> counts = new EnumMap<>(KeyOutcome.class);
    private long bytes;
    private Bytes lastKey = Bytes.EMPTY;
    private Bytes witness = Bytes.EMPTY;

    void add(Entry entry, KeyOutcome outcome) {
        counts.merge(outcome, 1L, Long::sum);
        if (outcome == KeyOutcome.STORED) bytes += entry.bytes();
        if (outcome == KeyOutcome.STORED && entry.ttl() instanceof KeyTtl.Endless)
            witness = entry.key();
        lastKey = entry.key();
    }

    public long count(KeyOutcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /** The reasons for which keys were refused. */
    public List<KeyOutcome> refusals() {
        return Arrays.stream(KeyOutcome.values())
                .filter(outcome -> outcome.isRefusal() && count(outcome) > 0)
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
        for (KeyOutcome outcome : KeyOutcome.values())
            json.writeNumberField(outcome.name(), count(outcome));
        json.writeNumberField("bytes", bytes);
        json.writeBinaryField("last_key", lastKey.toArray());
        json.writeBinaryField(WITNESS, witness.toArray());
    }

    void restore(JsonFields saved) throws JsonParseException {
        for (KeyOutcome outcome : KeyOutcome.values())
            counts.put(
                    outcome,
                    isOfRings(outcome) && !saved.has(outcome.name())
                            ? 0
                            : saved.count(outcome.name()));
        bytes = saved.count("bytes");
        lastKey = saved.base64("last_key");
        witness = saved.base64(WITNESS);
    }

    /**
     * Whether this outcome was introduced together with quorum keyspaces, so that checkpoints of
     * older releases have no count for it.
     */
    private static boolean isOfRings(KeyOutcome outcome) {
        return outcome == KeyOutcome.SEVERAL_VALUES || outcome == KeyOutcome.NOT_A_COUNTER;
    }
}
