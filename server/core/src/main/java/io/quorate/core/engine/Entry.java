package io.quorate.core.engine;

import io.quorate.core.Bytes;

/**
 * One entry of the replicated log. Its payload is a command in the state machine's own encoding, or
 * a membership; empty for a no-op.
 */
public record Entry(LogId id, Kind kind, Bytes payload) {

    /** What an entry carries. A node that reads an unknown kind stops: it never skips an entry. */
    public enum Kind {
        /** No payload: a leader's first entry in its term, or an entry that fills a gap. */
        NO_OP,
        /** A command for the state machine. */
        COMMAND,
        /** The group's {@link Members}. The consensus engine decides when they take effect. */
        MEMBERSHIP
    }

    /** The size charged for each entry in limits on memory and messages, besides its payload. */
    public static final int OVERHEAD_BYTES = 32;

    public static Entry noOp(long term, long index) {
        return new Entry(new LogId(term, index), Kind.NO_OP, Bytes.EMPTY);
    }

    public static Entry command(long term, long index, Bytes payload) {
        return new Entry(new LogId(term, index), Kind.COMMAND, payload);
    }

    public long term() {
        return id.term();
    }

    public long index() {
        return id.index();
    }

    /** The entry's size for memory and message limits: its payload plus a fixed overhead. */
    public int bytes() {
        return OVERHEAD_BYTES + payload.size();
    }
}
