package io.quorate.cli.move;

import com.fasterxml.jackson.core.JsonParseException;

import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.JsonFields;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.cli.move.source.Source;
import io.quorate.cli.output.Json;
import io.quorate.client.Bytes;

import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Counts the keys that an import has stored, skipped or refused, across resumed runs. */
final class ImportStats {

    /**
     * The name of the checkpoint field that lets a resumed import detect a wiped cluster. The field
     * holds the last key that was imported without a TTL, or is empty if there is no such key. If
     * the cluster no longer has that key, the import refuses to resume.
     */
    static final String WITNESS = "witness";

    private static final String CHECKSUM = "checksum";

    private final Map<KeyOutcome, Long> counts = new EnumMap<>(KeyOutcome.class);
    private long bytes;
    private Bytes lastKey = Bytes.EMPTY;
    private Bytes witness = Bytes.EMPTY;
    private OptionalLong checksum = OptionalLong.of(0);

    void add(Entry entry, KeyOutcome outcome) {
        counts.merge(outcome, 1L, Long::sum);
        if (outcome == KeyOutcome.STORED) bytes += entry.bytes();
        if (outcome == KeyOutcome.STORED && entry.ttl() instanceof KeyTtl.Endless)
            witness = entry.key();
        lastKey = entry.key();
        if (checksum.isPresent())
            checksum = OptionalLong.of(checksum.getAsLong() + entry.checksum());
    }

    long count(KeyOutcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    List<KeyOutcome> refusals() {
        return Arrays.stream(KeyOutcome.values())
                .filter(outcome -> outcome.isRefusal() && count(outcome) > 0)
                .toList();
    }

    /** The size of the stored keys and values. */
    long bytes() {
        return bytes;
    }

    Source.Position position(long revision) {
        long entries = counts.values().stream().mapToLong(Long::longValue).sum();
        return new Source.Position(revision, entries, lastKey, checksum);
    }

    void write(Json json) {
        for (KeyOutcome outcome : KeyOutcome.values()) json.field(outcome.name(), count(outcome));
        json.field("bytes", bytes);
        checksum.ifPresent(sum -> json.field(CHECKSUM, sum));
        json.field("last_key", Base64.getEncoder().encodeToString(lastKey.toArray()));
        json.field(WITNESS, Base64.getEncoder().encodeToString(witness.toArray()));
    }

    void restore(JsonFields saved) throws JsonParseException {
        for (KeyOutcome outcome : KeyOutcome.values()) {
            // A checkpoint written by a release without quorum keyspaces has no counts for these
            // two outcomes.
            boolean mayLack =
                    outcome == KeyOutcome.SEVERAL_VALUES || outcome == KeyOutcome.NOT_A_COUNTER;
            if (mayLack && !saved.has(outcome.name())) continue;
            counts.put(outcome, saved.count(outcome.name()));
        }
        bytes = saved.count("bytes");
        checksum =
                saved.has(CHECKSUM) ? OptionalLong.of(saved.count(CHECKSUM)) : OptionalLong.empty();
        lastKey = saved.base64("last_key");
        witness = saved.base64(WITNESS);
    }
}
