package io.quorate.core.causal;

/**
 * A dot, the unique id of one write in a dotted version vector: the seat of the replica that
 * coordinated it, that replica's incarnation, and a counter. Each start of a replica begins a new
 * incarnation. So a replica whose disk went back in time gives no dot twice, even if it cannot know
 * what has happened.
 *
 * @param number 8 bits of seat, 31 of incarnation and 24 of counter. A counter that runs over
 *     continues in the next incarnation
 */
public record Dot(long number) implements Comparable<Dot> {

    /** The most seats that a ring can ever have. */
    public static final int SEATS_MAX = 255;

    /** The number of incarnations of a seat. */
    public static final long INCARNATIONS = 1L << 31;

    static final long PER_INCARNATION = 1L << 24;
    static final long PER_SEAT = INCARNATIONS * PER_INCARNATION;
    static final long END = SEATS_MAX * PER_SEAT;

    public Dot {
        if (number < 0 || number >= END) throw new IllegalArgumentException("no dot: " + number);
    }

    /** The first dot of an incarnation. */
    public static Dot first(int seat, long incarnation) {
        return new Dot(seat * PER_SEAT + incarnation * PER_INCARNATION);
    }

    public int seat() {
        return (int) (number / PER_SEAT);
    }

    public long incarnation() {
        return number % PER_SEAT / PER_INCARNATION;
    }

    public Dot next() {
        return new Dot(number + 1);
    }

    /** As in {@code n1.10r5k2:42}: the 42nd write that n1 coordinated in that incarnation. */
    String format(String replica) {
        return replica
                + "."
                + Long.toString(incarnation(), Character.MAX_RADIX)
                + ":"
                + (number % PER_INCARNATION + 1);
    }

    @Override
    public int compareTo(Dot other) {
        return Long.compare(number, other.number);
    }

    @Override
    public String toString() {
        return format("#" + seat());
    }
}
