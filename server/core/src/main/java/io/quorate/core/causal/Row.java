package io.quorate.core.causal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The concurrent versions and causal context of one key: the dotted causal container of Gonçalves
 * and others, "Concise Server-Wide Causality Management for Eventually Consistent Data Stores",
 * 2015.
 *
 * @param siblings the concurrent versions, ascending by write id (dot)
 * @param context the ids of the writes that this row has seen. If a write to this key is in the
 *     context but not among the siblings, it has been overwritten
 */
public record Row(List<Sibling> siblings, DotSet context) {

    public static final Row NONE = new Row(List.of(), DotSet.NONE);

    public Row {
        siblings = List.copyOf(siblings);
        for (int i = 1; i < siblings.size(); i++) {
            if (siblings.get(i - 1).dot().compareTo(siblings.get(i).dot()) >= 0) {
                throw new IllegalArgumentException("siblings are out of order");
            }
        }
    }

    /** The row of one write, which replaces the writes in {@code seen}. */
    public static Row of(Sibling write, DotSet seen) {
        return new Row(List.of(write), seen.with(write.dot()));
    }

    /** Merges two rows, dropping each value that either has replaced ("sync" in Gonçalves 2015). */
    public Row merge(Row other) {
        if (siblings.isEmpty() && context.isEmpty()) return other;
        List<Sibling> kept = new ArrayList<>(siblings.size() + other.siblings.size());
        int here = 0;
        int there = 0;
        while (here < siblings.size() || there < other.siblings.size()) {
            int order = Long.compare(dotAt(here), other.dotAt(there));
            if (order <= 0) {
                Sibling ours = siblings.get(here++);
                if (order == 0 || !other.context.covers(ours.dot())) kept.add(ours);
            }
            if (order >= 0) {
                Sibling theirs = other.siblings.get(there++);
                if (order > 0 && !context.covers(theirs.dot())) kept.add(theirs);
            }
        }
        return new Row(kept, context.with(other.context));
    }

    private long dotAt(int index) {
        return index < siblings.size() ? siblings.get(index).dot().number() : Long.MAX_VALUE;
    }

    /**
     * This row as it is stored: without the part of its causal context that the replica's version
     * vector ({@code base}) already covers.
     */
    public Row strip(DotSet base) {
        return new Row(siblings, context.runsNotCoveredBy(base));
    }

    /**
     * Restores a stored row's full causal context before a merge, by adding the replica's version
     * vector ({@code base}) and the ids of the row's own values.
     */
    public Row fill(DotSet base) {
        DotSet filled = context.with(base);
        for (Sibling sibling : siblings) filled = filled.with(sibling.dot());
        return new Row(siblings, filled);
    }

    /** This row with only the matching siblings. The others count as superseded. */
    public Row filter(Predicate<Sibling> stays) {
        if (siblings.size() == 1 && stays.test(siblings.getFirst())) return this;
        List<Sibling> kept = new ArrayList<>(siblings);
        return kept.removeIf(stays.negate()) ? new Row(kept, context) : this;
    }

    /** The siblings that are not deletes. */
    public List<Sibling> values() {
        if (siblings.size() == 1 && !siblings.getFirst().isDelete()) return siblings;
        return filter(sibling -> !sibling.isDelete()).siblings;
    }

    /** Whether a stored row has a tombstone: a delete marker, or a causal context but no values. */
    public boolean hasTombstone() {
        return siblings.isEmpty() ? !context.isEmpty() : values().size() < siblings.size();
    }

    public DotSet dots() {
        if (siblings.size() == 1) return DotSet.of(siblings.getFirst().dot());
        List<DotSet.Run> runs = new ArrayList<>(siblings.size());
        for (Sibling sibling : siblings)
            runs.add(new DotSet.Run(sibling.dot().number(), sibling.dot().number() + 1));
        return DotSet.of(runs);
    }

    /** The earliest expiry time of the row's values; 0 if none expires. */
    public long expiresMillis() {
        long first = 0;
        for (Sibling sibling : siblings) {
            if (first == 0 || sibling.isExpiredAt(first)) first = sibling.expiresMillis();
        }
        return first;
    }

    /** An upper bound on the encoded size. */
    public int bytes() {
        int bytes = Integer.BYTES + context.bytes();
        for (Sibling sibling : siblings) bytes += sibling.bytes();
        return bytes;
    }
}
