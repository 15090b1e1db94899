package io.quorate.core.causal;

/**
 * A dot: the unique id of one write, as in dotted version vectors. It has three parts: the replica
 * slot ("seat") of the write's coordinator, that replica's incarnation, and a counter. The
 * incarnation is a number that grows at each restart. So a replica never reuses a dot, even if its
 * disk was rolled back unnoticed.
 *
 * @param number 8 bits of seat, 31 of incarnation and 24 of counter. A counter that overflows
 *     continues in the next incarnation
 */
public record Dot(long number) implements Comparable<Dot> {

    /** The most replicas over a ring's lifetime. Each new replica gets a fresh number, its seat. */
    public static final int SEATS_MAX = 255;

    /** The limit on incarnation numbers. A replica raises its incarnation at each restart. */
    public static final long INCARNATIONS = 1L << 31;

    static final long PER_INCARNATION = 1L << 24;
    static final long PER_SEAT = INCARNATIONS * PER_INCARNATION;
    static final long END = SEATS_MAX * PER_SEAT;

    public Dot {
        if (number < 0 || number >= END) throw new IllegalArgumentException("no dot: " + number);
    }

    /**
     * The first write id of a replica, given its position in the ring and its incarnation, a number
     * that grows at each restart.
     */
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

    /** Formats the write id as replica.incarnation:counter, such as {@code n1.10r5k2:42}. */
    String format(String replica) {
        long counter = number % PER_INCARNATION + 1;
        return replica + "." + Long.toString(incarnation(), Character.MAX_RADIX) + ":" + counter;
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
