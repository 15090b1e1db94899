package io.quorate.core.clock;

/**
 * One member's view of the time at one moment, in milliseconds since 1970. The member estimates the
 * median of all members' clocks as an interval.
 *
 * @param wallMillis the member's own clock
 * @param correctedMillis the member's clock or, if that clock is certainly wrong, the median; may
 *     go backward
 * @param earliestMillis a lower bound: a time that a majority of the clocks have certainly reached;
 *     0 if unknown
 * @param latestMillis an upper bound: {@code correctedMillis}, or the end of the median's interval
 *     if that is much later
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
