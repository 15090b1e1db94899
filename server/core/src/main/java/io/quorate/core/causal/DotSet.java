package io.quorate.core.causal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;

/**
 * A set of dots (write ids), stored as runs of consecutive dots: a version vector that can have
 * gaps. It holds the writes that a replica has seen, a row's causal context, and the writes that a
 * session must see. With one run per replica it is a plain version vector.
 */
public final class DotSet {

    public static final DotSet NONE = new DotSet(new long[0]);

    /** The dots from one number (inclusive) to another (exclusive). */
    public record Run(long from, long to) {

        public Dot first() {
            return new Dot(from);
        }

        public Dot last() {
            return new Dot(to - 1);
        }

        /**
         * Whether this range ends at the highest possible write id of an incarnation: one run of a
         * replica, between two restarts.
         */
        public boolean endsIncarnation() {
            return to % Dot.PER_INCARNATION == 0;
        }

        /**
         * The last part of this range of write ids: the ids that the same replica issued since the
         * same restart (incarnation) as the range's last id.
         */
        public Run inLastIncarnation() {
            return new Run(Math.max(from, incarnationStart(to - 1)), to);
        }
    }

    private interface SetOperation {
        boolean keeps(boolean isInThis, boolean isInOther);
    }

    /** The bounds of the runs, strictly ascending: start, end, start, end, and so on. */
    private final long[] bounds;

    private DotSet(long[] bounds) {
        this.bounds = bounds;
    }

    public static DotSet of(Dot dot) {
        return new DotSet(new long[] {dot.number(), dot.number() + 1});
    }

    /**
     * The union of the given ranges of write ids. The list may be empty or unsorted, and the ranges
     * may overlap.
     *
     * @throws IllegalArgumentException if a range ends before it starts, or includes invalid ids
     */
    public static DotSet of(List<Run> runs) {
        if (runs.isEmpty()) return NONE;
        List<Run> sorted = runs;
        if (runs.size() > 1) {
            sorted = new ArrayList<>(runs);
            sorted.sort(Comparator.comparingLong(Run::from));
        }
        long[] bounds = new long[2 * sorted.size()];
        int size = 0;
        for (Run run : sorted) {
            if (run.from < 0 || run.from > run.to || run.to > Dot.END) {
                throw new IllegalArgumentException("no run of dots: " + run);
            }
            if (size > 0 && run.from <= bounds[size - 1]) {
                bounds[size - 1] = Math.max(bounds[size - 1], run.to);
            } else if (run.from < run.to) {
                bounds[size++] = run.from;
                bounds[size++] = run.to;
            }
        }
        return new DotSet(size == bounds.length ? bounds : Arrays.copyOf(bounds, size));
    }

    /** All write ids that the replica at this seat (position in the replica set) can ever issue. */
    public static DotSet ofSeat(int seat) {
        return before(seat, Dot.INCARNATIONS);
    }

    /** All write ids that a replica could have issued before this incarnation (process run). */
    public static DotSet before(int seat, long incarnation) {
        long from = seat * Dot.PER_SEAT;
        return of(List.of(new Run(from, from + incarnation * Dot.PER_INCARNATION)));
    }

    /** The set as ranges of consecutive write ids, in ascending order. No two are adjacent. */
    public List<Run> runs() {
        List<Run> runs = new ArrayList<>(runCount());
        for (int i = 0; i < bounds.length; i += 2) runs.add(new Run(bounds[i], bounds[i + 1]));
        return runs;
    }

    /** Lists every dot in ascending order. Use it only for small sets. */
    public List<Dot> list() {
        List<Dot> dots = new ArrayList<>();
        for (int i = 0; i < bounds.length; i += 2) {
            for (long number = bounds[i]; number < bounds[i + 1]; number++)
                dots.add(new Dot(number));
        }
        return dots;
    }

    /** The highest dot of a set that is not empty. */
    public Dot last() {
        return new Dot(bounds[bounds.length - 1] - 1);
    }

    public int runCount() {
        return bounds.length / 2;
    }

    public long size() {
        long size = 0;
        for (int i = 0; i < bounds.length; i += 2) size += bounds[i + 1] - bounds[i];
        return size;
    }

    /** An upper bound on the encoded size. */
    public int bytes() {
        return 3 + 9 * bounds.length;
    }

    public boolean isEmpty() {
        return bounds.length == 0;
    }

    public boolean covers(Dot dot) {
        return covers(dot.number(), dot.number() + 1);
    }

    public boolean covers(DotSet other) {
        for (int i = 0; i < other.bounds.length; i += 2) {
            if (!covers(other.bounds[i], other.bounds[i + 1])) return false;
        }
        return true;
    }

    private boolean covers(long from, long to) {
        int above = boundsUpTo(from);
        return above % 2 == 1 && to <= bounds[above];
    }

    /** How many bounds are at most this number. The count is odd if the number is in a run. */
    private int boundsUpTo(long number) {
        return Math.abs(Arrays.binarySearch(bounds, number) + 1);
    }

    public boolean intersects(DotSet other) {
        for (int i = 0; i < bounds.length; i += 2) {
            int above = other.boundsUpTo(bounds[i]);
            if (above % 2 == 1 || bounds[i + 1] > other.bound(above)) return true;
        }
        return false;
    }

    public DotSet with(Dot dot) {
        return covers(dot) ? this : with(of(dot));
    }

    public DotSet with(DotSet other) {
        if (covers(other)) return this;
        if (other.covers(this)) return other;
        // Nearly every write only makes one run longer.
        int end = other.runCount() == 1 ? Arrays.binarySearch(bounds, other.bounds[0]) : -1;
        if (end % 2 == 1 && other.bounds[1] < bound(end + 1)) {
            long[] longer = bounds.clone();
            longer[end] = other.bounds[1];
            return new DotSet(longer);
        }
        return combine(other, (here, there) -> here || there);
    }

    public DotSet without(DotSet other) {
        if (!intersects(other)) return this;
        if (other.covers(this)) return NONE;
        return combine(other, (here, there) -> here && !there);
    }

    public DotSet intersect(DotSet other) {
        if (other.covers(this)) return this;
        if (covers(other)) return other;
        return combine(other, (here, there) -> here && there);
    }

    private DotSet combine(DotSet other, SetOperation rule) {
        long[] result = new long[bounds.length + other.bounds.length];
        int size = 0;
        int here = 0;
        int there = 0;
        while (here + there < result.length) {
            long at = Math.min(bound(here), other.bound(there));
            if (bound(here) == at) here++;
            if (other.bound(there) == at) there++;
            if (rule.keeps(here % 2 == 1, there % 2 == 1) != (size % 2 == 1)) result[size++] = at;
        }
        return new DotSet(Arrays.copyOf(result, size));
    }

    private long bound(int index) {
        return index < bounds.length ? bounds[index] : Long.MAX_VALUE;
    }

    /** This set's ranges that the other set does not fully cover. No range is split. */
    public DotSet runsNotCoveredBy(DotSet other) {
        if (other.covers(this)) return NONE;
        List<Run> runs = runs();
        runs.removeIf(run -> other.covers(run.from, run.to));
        return of(runs);
    }

    /**
     * This set as a plain version vector: for each replica and incarnation (process lifetime), the
     * write ids up to the first gap. It has few ranges even when messages were lost.
     */
    public DotSet base() {
        return startingAt(Dot.PER_INCARNATION - 1);
    }

    /**
     * This set with its gaps filled: for each write id, it adds all earlier ids that the same
     * replica issued in the same run of its process.
     */
    public DotSet gapless() {
        return startingAt(0);
    }

    /**
     * Rounds each range's start to the first write id of an incarnation (one run of a replica's
     * process). Pass 0 as {@code ahead} to round down, or {@code Dot.PER_INCARNATION - 1} to round
     * up.
     */
    private DotSet startingAt(long ahead) {
        boolean isAligned = true;
        for (int i = 0; i < bounds.length; i += 2)
            isAligned &= bounds[i] == incarnationStart(bounds[i]);
        if (isAligned) return this;
        List<Run> runs = runs();
        runs.replaceAll(
                run -> new Run(Math.min(incarnationStart(run.from + ahead), run.to), run.to));
        return of(runs);
    }

    private static long incarnationStart(long number) {
        return number - number % Dot.PER_INCARNATION;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DotSet that && Arrays.equals(bounds, that.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    @Override
    public String toString() {
        var text = new StringJoiner(" ", "{", "}");
        for (Run run : runs()) text.add(run.first() + "-" + run.last());
        return text.toString();
    }
}
