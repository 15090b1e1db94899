package io.quorate.core.causal;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * A write of a key that no known write has superseded.
 *
 * @param stamp a hybrid time in microseconds since 1970 where the last writer wins; otherwise 0
 * @param value empty for a delete. Clients are shown only siblings with values
 */
public record Sibling(Dot dot, long stamp, Optional<Bytes> value) {

    private static final int OVERHEAD_BYTES = 24;

    public boolean isDelete() {
        return value.isEmpty();
    }

    /** At least the size of its encoding. */
    public int bytes() {
        return OVERHEAD_BYTES + value.orElse(Bytes.EMPTY).size();
    }
}
