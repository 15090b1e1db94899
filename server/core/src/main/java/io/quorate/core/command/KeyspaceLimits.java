package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The limits of a keyspace. They are stored in rows and checked when commands are applied, so all
 * replicas decide the same way. Lowering a limit deletes nothing; only commands that would grow the
 * keyspace are refused.
 *
 * @param keysMax the limit on the number of live keys; 0 for none
 * @param bytesMax the limit on the bytes of live keys and their values; 0 for none
 * @param valueBytesMax the limit on the bytes of one value; 0 for {@link Limits#VALUE_BYTES_MAX}
 * @param historyBytesMax the bytes of history from which on puts are refused; 0 for none. Only in a
 *     keyspace with a group of its own, since {@link ClusterVersion#WITH_TENANTS}
 */
public record KeyspaceLimits(
        long keysMax, long bytesMax, long valueBytesMax, long historyBytesMax) {

    /** No limits beyond the global ones that apply to every keyspace. */
    public static final KeyspaceLimits NONE = new KeyspaceLimits(0, 0, 0);

    /** A bit of the encoded value limit. It says that a limit on history follows. */
    private static final long HAS_HISTORY_LIMIT = 1L << 32;

    /** Limits without one on history. */
    public KeyspaceLimits(long keysMax, long bytesMax, long valueBytesMax) {
        this(keysMax, bytesMax, valueBytesMax, 0);
    }

    /** A change of limits. An empty field leaves its limit unchanged. */
    public record Alteration(
            OptionalLong keysMax,
            OptionalLong bytesMax,
            OptionalLong valueBytesMax,
            OptionalLong historyBytesMax) {

        /** A change that leaves the limit on history as it is. */
        public Alteration(OptionalLong keysMax, OptionalLong bytesMax, OptionalLong valueBytesMax) {
            this(keysMax, bytesMax, valueBytesMax, OptionalLong.empty());
        }

        /** Why a keyspace cannot be given these limits; empty if it can. */
        Optional<String> whyInvalid() {
            if (keysMax.isEmpty()
                    && bytesMax.isEmpty()
                    && valueBytesMax.isEmpty()
                    && historyBytesMax.isEmpty()) {
                return Optional.of("the request names no limit to change");
            }
            return NONE.altered(this).whyInvalid();
        }
    }

    public KeyspaceLimits altered(Alteration by) {
        return new KeyspaceLimits(
                by.keysMax().orElse(keysMax),
                by.bytesMax().orElse(bytesMax),
                by.valueBytesMax().orElse(valueBytesMax),
                by.historyBytesMax().orElse(historyBytesMax));
    }

    /** Why a keyspace cannot have these limits; empty if it can. */
    Optional<String> whyInvalid() {
        if (keysMax < 0 || bytesMax < 0 || historyBytesMax < 0)
            return Optional.of("a keyspace's limit is over 2^63");
        if (valueBytesMax < 0 || valueBytesMax > Limits.VALUE_BYTES_MAX) {
            return Optional.of(
                    "a keyspace cannot allow values of more than "
                            + Limits.VALUE_BYTES_MAX
                            + " bytes");
        }
        return Optional.empty();
    }

    /** Whether a value of this size is too large. */
    public boolean isTooLarge(int valueBytes) {
        return valueBytesMax > 0 && valueBytes > valueBytesMax;
    }

    /** Whether there is a limit on keys or bytes. */
    public boolean hasQuota() {
        return keysMax > 0 || bytesMax > 0;
    }

    /** Whether a change makes the keyspace grow beyond its limits. */
    public boolean isExceeded(Usage before, Usage after) {
        return isExceeded(keysMax, before.keys(), after.keys())
                || isExceeded(bytesMax, before.bytes(), after.bytes());
    }

    private static boolean isExceeded(long max, long before, long after) {
        return max > 0 && after > max && after > before;
    }

    public void write(RowWriter to) {
        to.varint(keysMax).varint(bytesMax);
        if (historyBytesMax == 0) to.varint(valueBytesMax);
        else to.varint(valueBytesMax | HAS_HISTORY_LIMIT).varint(historyBytesMax);
    }

    public static KeyspaceLimits read(RowReader from) {
        long keysMax = from.varint();
        long bytesMax = from.varint();
        long valueBytesMax = from.varint();
        long historyBytesMax = (valueBytesMax & HAS_HISTORY_LIMIT) == 0 ? 0 : from.varint();
        return new KeyspaceLimits(
                keysMax, bytesMax, valueBytesMax & ~HAS_HISTORY_LIMIT, historyBytesMax);
    }
}
