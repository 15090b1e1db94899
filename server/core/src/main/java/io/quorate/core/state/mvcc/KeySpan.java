package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.command.Keys;
import io.quorate.core.state.row.RowLayout;

/**
 * One key or a range of keys in one keyspace. The bounds are row keys in LATEST, the table of
 * current versions, so spans of different keyspaces can be compared. {@code from} is inclusive,
 * {@code to} exclusive.
 */
public record KeySpan(Bytes from, Bytes to) {

    public static KeySpan ofKey(int keyspace, Bytes key) {
        return ofRow(RowLayout.latest(keyspace, key));
    }

    /** One key, given in its stored form (its row key). */
    public static KeySpan ofRow(Bytes row) {
        return new KeySpan(row, row.successor());
    }

    /** A half-open range. An empty start or end means no bound within the keyspace. */
    public static KeySpan ofRange(int keyspace, Bytes start, Bytes endOrEmpty) {
        return new KeySpan(RowLayout.begin(keyspace, start), RowLayout.end(keyspace, endOrEmpty));
    }

    public static KeySpan ofKeyspace(int keyspace) {
        return ofRange(keyspace, Bytes.EMPTY, Bytes.EMPTY);
    }

    public static KeySpan of(Keys keys) {
        return switch (keys) {
            case Keys.One(int keyspace, Bytes key) -> ofKey(keyspace, key);
            case Keys.Range(int keyspace, Bytes start, Bytes end) -> ofRange(keyspace, start, end);
        };
    }

    /** Whether the span can contain no key. */
    public boolean isEmpty() {
        return from.compareTo(to) >= 0;
    }

    public int keyspace() {
        return RowLayout.keyspace(from);
    }

    /** Whether the span contains a key, given in its stored form (its row key). */
    public boolean contains(Bytes row) {
        return from.compareTo(row) <= 0 && row.compareTo(to) < 0;
    }

    /** The smallest span that contains this one and another. It may cross keyspaces. */
    public KeySpan spanning(KeySpan other) {
        return new KeySpan(
                from.compareTo(other.from) <= 0 ? from : other.from,
                to.compareTo(other.to) >= 0 ? to : other.to);
    }

    public boolean overlaps(KeySpan other) {
        return from.compareTo(other.to) < 0 && other.from.compareTo(to) < 0;
    }

    /**
     * Whether the span holds a single key: its end is its start plus a zero byte. No encoded key is
     * a prefix of another, so no other key lies between them.
     */
    public boolean isOneKey() {
        return to.size() == from.size() + 1 && to.at(from.size()) == 0 && to.startsWith(from);
    }
}
