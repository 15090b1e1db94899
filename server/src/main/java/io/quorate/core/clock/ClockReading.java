package io.quorate.core.clock;

/**
 * One member's view of the time at one moment, in milliseconds since 1970.
 *
 * @param wallMillis the member's own clock
 * @param correctedMillis the member's clock or, if that is certainly wrong, the median of all
 *     members' clocks; may go backward
 * @param earliestMillis a lower bound: a time that a majority of the clocks have certainly reached;
 *     0 if unknown
 * @param latestMillis an upper bound: normally {@code correctedMillis}. The median of the clocks is
 *     known only as a range. If that range ends much later, its end is used instead
 */
public record ClockReading(
        long wallMillis, long correctedMillis, long earliestMillis, long latestMillis) {

    public ClockReading {
        wallMillis = Math.max(0, wallMillis);
        correctedMillis = Math.max(0, correctedMillis);
        earliestMillis = Math.max(0, earliestMillis);
        latestMillis = Math.max(0, latestMillis);
    }

    /** The reading of a node that has no other clock to check its own against. */
    public static ClockReading unchecked(long millis) {
        return new ClockReading(millis, millis, 0, millis);
    }
}
