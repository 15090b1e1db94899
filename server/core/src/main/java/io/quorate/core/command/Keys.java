package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/** The keys that an operation concerns. */
public sealed interface Keys {

    int keyspace();

    /** Encodes the keys in a command: {@code keyspace, key} or {@code keyspace, start, end}. */
    default RowWriter write(RowWriter to) {
        to.varint(keyspace());
        return switch (this) {
            case One one -> to.sized(one.key());
            case Range range -> to.sized(range.start()).sized(range.endOrEmpty());
        };
    }

    /** One key, whether it exists or not. */
    record One(int keyspace, Bytes key) implements Keys {

        static One read(RowReader from) {
            return new One(from.intVarint(), from.sized());
        }
    }

    /** The live keys of a half-open range. An empty start or end means no bound. */
    record Range(int keyspace, Bytes start, Bytes endOrEmpty) implements Keys {

        static Range read(RowReader from) {
            return new Range(from.intVarint(), from.sized(), from.sized());
        }

        boolean contains(Bytes key) {
            return start.compareTo(key) <= 0
                    && (endOrEmpty.isEmpty() || key.compareTo(endOrEmpty) < 0);
        }
    }
}
