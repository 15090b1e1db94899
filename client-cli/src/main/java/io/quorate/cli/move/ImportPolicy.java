package io.quorate.cli.move;

import io.quorate.cli.base.RingWrites;
import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.client.Keyspace;
import io.quorate.client.Limits;
import io.quorate.client.QuorumSettings;
import io.quorate.client.Ring;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides which keys a keyspace can take, and for how long.
 *
 * @param fallbackTtl for keys whose own time to live is unknown or too long
 */
public record ImportPolicy(Keyspace keyspace, Optional<Duration> fallbackTtl) {

    private static final int ELEMENT_BYTES_MAX = 1 << 20;

    /** The byte limit for a key's values in a quorum keyspace, divided among its replicas. */
    private static final int SIBLING_BYTES_MAX = 6 << 20;

    /** The shortest time to live that a cluster takes. */
    public static final Duration TTL_MIN = Duration.ofSeconds(1);

    /** The longest time to live that a cluster takes. */
    public static final Duration TTL_MAX = Duration.ofDays(30);

    boolean isOfSets() {
        return keyspace.ring()
                .filter(ring -> ring.conflict() == QuorumSettings.Conflict.SET)
                .isPresent();
    }

    /** Whether an entry is stored, or why not. Several values of a key are refused together. */
    KeyOutcome of(Entry entry) {
        if (entry.siblings().isEmpty()) return ofValue(entry);
        if (keyspace.ring().filter(RingWrites::takesSeveralValues).isEmpty())
            return KeyOutcome.SEVERAL_VALUES;
        List<KeyOutcome> outcomes = entry.values().stream().map(this::ofValue).toList();
        return outcomes.stream()
                .filter(KeyOutcome::isRefusal)
                .findFirst()
                .orElse(
                        outcomes.contains(KeyOutcome.STORED)
                                ? KeyOutcome.STORED
                                : KeyOutcome.EXPIRED);
    }

    KeyOutcome ofValue(Entry entry) {
        if (entry.ttl() instanceof KeyTtl.Left left && left.millis() == 0)
            return KeyOutcome.EXPIRED;
        if (entry.key().isEmpty() || entry.key().size() > Limits.KEY_BYTES_MAX)
            return KeyOutcome.KEY_SIZE;
        if (entry.value().isEmpty()) return KeyOutcome.NOT_A_STRING;
        if (entry.value().get().size() > valueBytesMax()) return KeyOutcome.VALUE_SIZE;
        boolean isCounter =
                keyspace.ring()
                        .filter(ring -> ring.conflict() == QuorumSettings.Conflict.COUNTER)
                        .isPresent();
        if (isCounter
                && (RingWrites.number(entry.value().get()).isEmpty()
                        || !(entry.ttl() instanceof KeyTtl.Endless)))
            return KeyOutcome.NOT_A_COUNTER;
        if (ttl(entry.ttl()).isPresent()) return KeyOutcome.STORED;
        return entry.ttl() instanceof KeyTtl.Unknown
                ? KeyOutcome.TTL_UNKNOWN
                : KeyOutcome.TTL_TOO_LONG;
    }

    /** The time to live in the cluster: zero for none, and absent if the key must be refused. */
    Optional<Duration> ttl(KeyTtl keyTtl) {
        return switch (keyTtl) {
            case KeyTtl.Endless _ -> Optional.of(Duration.ZERO);
            case KeyTtl.Unknown _ -> fallbackTtl;
            case KeyTtl.Left left when left.millis() > TTL_MAX.toMillis() -> fallbackTtl;
            case KeyTtl.Left left ->
                    Optional.of(Duration.ofMillis(Math.max(left.millis(), TTL_MIN.toMillis())));
        };
    }

    private long valueBytesMax() {
        long own = keyspace.valueBytesMax();
        long ofKind =
                isOfSets()
                        ? ELEMENT_BYTES_MAX
                        : Math.min(
                                Limits.VALUE_BYTES_MAX,
                                SIBLING_BYTES_MAX / keyspace.ring().map(Ring::copies).orElse(1));
        return own == 0 ? ofKind : Math.min(own, ofKind);
    }
}
