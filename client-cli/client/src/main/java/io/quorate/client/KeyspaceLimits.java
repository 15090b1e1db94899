package io.quorate.client;

import java.util.OptionalLong;

/**
 * How much a keyspace may hold. An empty limit means no limit in a new keyspace, and no change in
 * an existing one. 0 removes a limit.
 *
 * @param keysMax live keys
 * @param bytesMax bytes of live keys and their values
 * @param valueBytesMax bytes of one value; at most {@link Limits#VALUE_BYTES_MAX}
 */
public record KeyspaceLimits(
        OptionalLong keysMax, OptionalLong bytesMax, OptionalLong valueBytesMax) {

    /** Leaves all three limits unspecified. */
    public static final KeyspaceLimits NONE =
            new KeyspaceLimits(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());

    /** Refuses a limit below 0. */
    public KeyspaceLimits {
        check(keysMax.orElse(0));
        check(bytesMax.orElse(0));
        check(valueBytesMax.orElse(0));
    }

    static void check(long limit) {
        if (limit < 0) throw KvException.invalid("a limit is 0 or more");
    }

    /** A copy with a limit on the number of live keys. */
    public KeyspaceLimits withKeysMax(long keys) {
        return new KeyspaceLimits(OptionalLong.of(keys), bytesMax, valueBytesMax);
    }

    /** A copy with a limit on the total bytes of live keys and their values. */
    public KeyspaceLimits withBytesMax(long bytes) {
        return new KeyspaceLimits(keysMax, OptionalLong.of(bytes), valueBytesMax);
    }

    /** A copy with a limit on the bytes of one value. */
    public KeyspaceLimits withValueBytesMax(long bytes) {
        return new KeyspaceLimits(keysMax, bytesMax, OptionalLong.of(bytes));
    }
}
