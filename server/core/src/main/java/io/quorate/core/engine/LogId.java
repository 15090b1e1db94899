package io.quorate.core.engine;

/** An entry's index, and the term (Raft) or ballot round (Paxos) in which it was first proposed. */
public record LogId(long term, long index) implements Comparable<LogId> {

    /** The position before the first log entry. The first entry has index 1. */
    public static final LogId NONE = new LogId(0, 0);

    /** Orders Raft's logs by section 5.4.1: the later last term wins, and then the longer log. */
    @Override
    public int compareTo(LogId other) {
        int byTerm = Long.compare(term, other.term);
        return byTerm != 0 ? byTerm : Long.compare(index, other.index);
    }
}
