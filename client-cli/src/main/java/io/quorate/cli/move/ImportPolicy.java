package io.quorate.cli.move;

import io.quorate.cli.base.RingWrites;
import io.quorate.cli.move.source.Entry;
import io.quorate.cli.move.source.KeyTtl;
import io.quorate.client.Keyspace;
import io.quorate.client.Limits;
import io.quorate.client.QuorumSettings.Conflict;
import io.quorate.client.Ring;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides which imported keys a keyspace accepts, and which time to live (TTL) each gets. A key
 * whose own TTL is unknown or too long gets {@code fallbackTtl}.
 */
record ImportPolicy(Keyspace keyspace, Optional<Duration> fallbackTtl) {

    private static final int ELEMENT_BYTES_MAX = 1 << 20;

    /**
     * The most bytes that all concurrent values (siblings) of one key can total in a quorum
     * keyspace. A single value is limited to this total divided by the number of replicas.
     */
    private static final int SIBLING_BYTES_MAX = 6 << 20;

    /** The shortest time to live that a cluster accepts for a key. */
    static final Duration TTL_MIN = Duration.ofSeconds(1);

    /** The longest time to live that a cluster accepts for a key. */
    static final Duration TTL_MAX = Duration.ofDays(30);

    boolean isOfSets() {
        return has(Conflict.SET);
    }

    private boolean has(Conflict rule) {
        return keyspace.ring().filter(ring -> ring.conflict() == rule).isPresent();
    }

    /**
     * Decides whether to import an entry. The result is {@code STORED}, or the reason to leave the
     * entry out. An entry with several concurrent values is refused if any one value is refused.
     */
    KeyOutcome of(Entry entry) {
        if (entry.siblings().isEmpty()) return ofValue(entry);
        if (keyspace.ring().filter(RingWrites::takesSeveralValues).isEmpty())
            return KeyOutcome.SEVERAL_VALUES;
        KeyOutcome outcome = KeyOutcome.EXPIRED;
        for (Entry value : entry.values()) {
            KeyOutcome keyOutcome = ofValue(value);
            if (keyOutcome.isRefusal()) return keyOutcome;
            if (keyOutcome == KeyOutcome.STORED) outcome = keyOutcome;
        }
        return outcome;
    }

    KeyOutcome ofValue(Entry entry) {
        if (entry.ttl() instanceof KeyTtl.Left left && left.millis() == 0)
            return KeyOutcome.EXPIRED;
        if (entry.key().isEmpty() || entry.key().size() > Limits.KEY_BYTES_MAX)
            return KeyOutcome.KEY_SIZE;
        if (entry.value().isEmpty()) return KeyOutcome.NOT_A_STRING;
        if (entry.value().get().size() > valueBytesMax()) return KeyOutcome.VALUE_SIZE;
        if (has(Conflict.COUNTER)
                && (RingWrites.number(entry.value().get()).isEmpty()
                        || !(entry.ttl() instanceof KeyTtl.Endless)))
            return KeyOutcome.NOT_A_COUNTER;
        if (ttl(entry.ttl()).isPresent()) return KeyOutcome.STORED;
        return entry.ttl() instanceof KeyTtl.Unknown
                ? KeyOutcome.TTL_UNKNOWN
                : KeyOutcome.TTL_TOO_LONG;
    }

    /** The TTL to store a key with: zero for no expiry, and empty if the key must be refused. */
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
        int perReplica = SIBLING_BYTES_MAX / keyspace.ring().map(Ring::copies).orElse(1);
        long ofKind = isOfSets() ? ELEMENT_BYTES_MAX : Math.min(Limits.VALUE_BYTES_MAX, perReplica);
        return own == 0 ? ofKind : Math.min(own, ofKind);
    }
}
