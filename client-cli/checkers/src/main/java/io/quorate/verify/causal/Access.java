package io.quorate.verify.causal;

import io.quorate.verify.Anomaly;

import java.util.List;

/**
 * One read or write of a key. Operations that definitely failed are left out.
 *
 * @param session 0 outside of sessions. The operations of one session never overlap
 * @param replicas how many replicas responded to a read or stored a write; 0 if its outcome is
 *     unknown
 * @param value the unique value of a put; otherwise empty. For counters and sets, see {@link
 *     DataTypeCheck}
 * @param seen the values that a read returned, or that a write replaces
 */
public record Access(
        Kind kind,
        String key,
        int session,
        int replicas,
        long begunNanos,
        long endedNanos,
        String value,
        List<String> seen) {

    /** What an operation does. */
    public enum Kind {
        GET,
        PUT,
        DELETE
    }

    /** Keeps an unmodifiable copy of {@code seen}. */
    public Access {
        seen = List.copyOf(seen);
    }

    boolean isRead() {
        return kind == Kind.GET;
    }

    Anomaly wrongRead(String why) {
        return new Anomaly("wrong read", this + "\n" + why, List.of());
    }

    boolean isDoneBefore(long nanos) {
        return replicas > 0 && endedNanos < nanos;
    }

    @Override
    public String toString() {
        String what =
                switch (kind) {
                    case GET -> "get " + key + " showed " + seen;
                    case PUT -> "put " + key + " = " + value + " over " + seen;
                    case DELETE -> "delete " + key + " over " + seen;
                };
        return "%s (%d replicas, session %d, %d to %d us)"
                .formatted(what, replicas, session, begunNanos / 1_000, endedNanos / 1_000);
    }
}
