package io.quorate.core.causal;

import io.quorate.core.Bytes;

import java.util.Optional;

/**
 * A write of a key that no known write has superseded.
 *
 * @param stamp under last-writer-wins, a hybrid timestamp in microseconds since 1970; otherwise 0
 * @param value empty for a delete. Clients are shown only siblings with values
 * @param expiresMillis when the value expires, in milliseconds since 1970; 0 for never
 */
public record Sibling(Dot dot, long stamp, Optional<Bytes> value, long expiresMillis) {

    private static final int OVERHEAD_BYTES = 24;
    private static final int EXPIRY_BYTES = 9;

    /** Creates a sibling that never expires. */
    public Sibling(Dot dot, long stamp, Optional<Bytes> value) {
        this(dot, stamp, value, 0);
    }

    public boolean isDelete() {
        return value.isEmpty();
    }

    public boolean isExpiredAt(long millis) {
        return expiresMillis != 0 && expiresMillis <= millis;
    }

    /** An upper bound on the encoded size. */
    public int bytes() {
        return OVERHEAD_BYTES
                + value.orElse(Bytes.EMPTY).size()
                + (expiresMillis == 0 ? 0 : EXPIRY_BYTES);
    }
}
