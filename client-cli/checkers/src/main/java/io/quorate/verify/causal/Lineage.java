package io.quorate.verify.causal;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Tracks which values of one key replaced which. Sets of values are stored as bit sets. */
final class Lineage {

    private final List<Access> accesses;
    private final Map<String, Integer> bits = new HashMap<>();
    private final Map<String, Access> puts = new HashMap<>();
    private final Map<String, BitSet> ancestors = new HashMap<>();

    /** Takes all reads and writes of the key, in the order in which they began. */
    Lineage(List<Access> accesses) {
        this.accesses = accesses;
        for (Access access : accesses) {
            if (access.kind() != Access.Kind.PUT) continue;
            puts.put(access.value(), access);
            ancestors.put(access.value(), replaced(access));
        }
    }

    List<Access> accesses() {
        return accesses;
    }

    /** The put that stored a value; empty if there is none, or it began after the read ended. */
    Optional<Access> source(String value, Access read) {
        return Optional.ofNullable(puts.get(value))
                .filter(put -> put.begunNanos() <= read.endedNanos());
    }

    /** The values that a read returned, or the value that a put stored. */
    BitSet live(Access access) {
        return switch (access.kind()) {
            case GET -> setOf(access.seen());
            case PUT -> setOf(List.of(access.value()));
            case DELETE -> new BitSet();
        };
    }

    /**
     * The values known to be overwritten once this operation is done. For each value that the
     * operation saw, the result has all older values that it replaced, directly or indirectly. A
     * write also overwrites the values that it saw, so for a write the result has those too.
     */
    BitSet replaced(Access access) {
        BitSet gone = access.isRead() ? new BitSet() : setOf(access.seen());
        for (String value : access.seen()) gone.or(ancestors.getOrDefault(value, gone));
        return gone;
    }

    /**
     * Returns a test of whether this read could have seen a given earlier operation. The test fails
     * if the read returned a value that the operation knew to be replaced. It also fails if the
     * read lacks a value that the operation stored or returned, and no write explains the absence.
     */
    Predicate<Access> knownTo(Access read) {
        BitSet returned = live(read);
        BitSet explained = replaced(read);
        explained.or(returned);
        for (Access other : accesses) {
            boolean mayBeSeen = other.begunNanos() <= read.endedNanos();
            if (other.kind() == Access.Kind.DELETE && mayBeSeen) explained.or(replaced(other));
        }
        return earlier ->
                live(earlier).stream().allMatch(explained::get)
                        && !replaced(earlier).intersects(returned);
    }

    private BitSet setOf(List<String> values) {
        var set = new BitSet();
        for (String value : values) set.set(bits.computeIfAbsent(value, _ -> bits.size()));
        return set;
    }
}
