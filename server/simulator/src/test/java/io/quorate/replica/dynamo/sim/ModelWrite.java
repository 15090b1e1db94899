package io.quorate.replica.dynamo.sim;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A write as the oracle knows it: with its causal history as a plain set of numbers. */
final class ModelWrite {

    final int number;
    final Bytes key;
    final Optional<Bytes> value;

    /** The writes of its key that it supersedes. */
    final BitSet past = new BitSet();

    /** The writes of any key that its session has ordered before it. */
    final BitSet ordered = new BitSet();

    /** Those that have synced it, each with the number of its losses before then. */
    final Map<RingMember, Integer> syncedBy = new LinkedHashMap<>();

    final Set<RingMember> visibleAt = new LinkedHashSet<>();
    Optional<Dot> dot = Optional.empty();
    boolean isSynced;
    boolean isRefused;

    /** Its time, where the last writer wins. */
    long stamp;

    /** When its value expires; 0 for never. */
    long expiresMillis;

    /** Whether it was done with the W of the keyspace. */
    boolean hasDefaultQuorum;

    /** When its caller gives up, and when it got its dot. */
    long dueMillis = Long.MAX_VALUE;

    long dotAssignedMillis;

    /** Whether it left its coordinator, whose disk was slow, before any disk had it. */
    boolean isSentEarly;

    /** Whether a synced clock has its dot. A clock with too many gaps takes only the row. */
    boolean isListed;

    /** Its coordinator, until that has synced it. */
    Optional<RingMember> unsyncedAt = Optional.empty();

    /** The deletes of its key that its coordinator knew when it got its dot. */
    final BitSet seenDeletes = new BitSet();

    /** Whether some replica has closed the gap in which it lies. */
    boolean isClosed;

    /** How many replicas a client was told to have it. */
    int copies;

    /** How many replicas have it, by a confirmed read. */
    int shownCopies;

    /** How many replicas know that it is superseded, by a confirmed read. */
    int goneCopies;

    ModelWrite(int number, Bytes key, Optional<Bytes> value) {
        this.number = number;
        this.key = key;
        this.value = value;
    }

    /** Where the last writer wins: whether this is a delete with a later time than a write. */
    boolean deletesByTime(ModelWrite other) {
        return value.isEmpty()
                && isSynced
                && (stamp > other.stamp
                        || (stamp == other.stamp
                                && dot.orElseThrow().compareTo(other.dot.orElseThrow()) > 0));
    }

    boolean isIn(DotSet dots) {
        return isSynced && dots.covers(dot.orElseThrow());
    }

    /** Whether a disk that has synced it is unharmed. */
    boolean isSafe() {
        return syncedBy.entrySet().stream()
                .anyMatch(each -> each.getKey().losses == each.getValue());
    }

    @Override
    public String toString() {
        return (value.isPresent() ? "put " : "delete ")
                + number
                + " of "
                + key
                + " as "
                + dot
                + " over "
                + past;
    }
}
