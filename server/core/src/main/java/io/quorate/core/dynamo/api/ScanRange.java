package io.quorate.core.dynamo.api;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * A key range to scan. The scan stops after {@code rowsMax} rows that have a value. {@code to} is
 * exclusive; an empty {@code to} means that the range has no end.
 */
public record ScanRange(Bytes from, Bytes to, int rowsMax) {

    public ScanRange {
        if (rowsMax < 1) throw new IllegalArgumentException("a span of " + rowsMax + " rows");
    }

    public static ScanRange of(Bytes key) {
        return new ScanRange(key, key.successor(), 1);
    }

    public static ScanRange between(Bytes from, Optional<Bytes> to) {
        return new ScanRange(from, to.orElse(Bytes.EMPTY), Integer.MAX_VALUE);
    }

    public boolean isOneKey() {
        return to.size() == from.size() + 1 && to.startsWith(from) && to.at(from.size()) == 0;
    }

    public boolean contains(Bytes key) {
        return key.compareTo(from) >= 0 && (to.isEmpty() || key.compareTo(to) < 0);
    }
}
