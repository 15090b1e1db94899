package io.quorate.cli.move;

import io.quorate.client.Keyspace;
import io.quorate.client.Limits;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides which keys a keyspace can take, and for how long.
 *
 * @param fallbackTtl for keys whose own time to live is unknown or too long
 */
public record Admission(Keyspace keyspace, Optional<Duration> fallbackTtl) {

    /** The shortest time to live that a cluster takes. */
    public static final Duration TTL_MIN = Duration.ofSeconds(1);

    /** The longest time to live that a cluster takes. */
    public static final Duration TTL_MAX = Duration.ofDays(30);

    Fate of(Entry entry) {
        if (entry.life() instanceof Life.Left left && left.millis() == 0) return Fate.EXPIRED;
        if (entry.key().isEmpty() || entry.key().size() > Limits.KEY_BYTES_MAX)
            return Fate.KEY_SIZE;
        if (entry.value().isEmpty()) return Fate.NOT_A_STRING;
        if (entry.value().get().size() > valueBytesMax()) return Fate.VALUE_SIZE;
        if (ttl(entry.life()).isPresent()) return Fate.STORED;
        return entry.life() instanceof Life.Unknown ? Fate.TTL_UNKNOWN : Fate.TTL_TOO_LONG;
    }

    /** The time to live in the cluster: zero for none, and absent if the key must be refused. */
    Optional<Duration> ttl(Life life) {
        return switch (life) {
            case Life.Endless _ -> Optional.of(Duration.ZERO);
            case Life.Unknown _ -> fallbackTtl;
            case Life.Left left when left.millis() > TTL_MAX.toMillis() -> fallbackTtl;
            case Life.Left left ->
                    Optional.of(Duration.ofMillis(Math.max(left.millis(), TTL_MIN.toMillis())));
        };
    }

    private long valueBytesMax() {
        long own = keyspace.valueBytesMax();
        return own == 0 ? Limits.VALUE_BYTES_MAX : Math.min(own, Limits.VALUE_BYTES_MAX);
    }
}
