package io.quorate.core.access;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/**
 * What the cluster keeps of an API key: its hash, followed by its expiry if it has one.
 *
 * @param expiresMillis by the wall clock; {@link #NEVER} if the key does not expire
 */
public record StoredKey(Bytes sha256, long expiresMillis) {

    public static final long NEVER = Long.MAX_VALUE;

    private static final int HASH_BYTES = 32;

    public static StoredKey decode(Bytes stored) {
        if (stored.size() <= HASH_BYTES) return new StoredKey(stored, NEVER);
        var expiry = new RowReader(stored.slice(HASH_BYTES, stored.size()), "an API key");
        return new StoredKey(stored.slice(0, HASH_BYTES), expiry.varint());
    }

    public Bytes encode() {
        return expiresMillis == NEVER
                ? sha256
                : new RowWriter(2 * HASH_BYTES).raw(sha256).varint(expiresMillis).done();
    }
}
