package io.quorate.core.clock;

/**
 * What a member knows of the time at one moment, in milliseconds since 1970.
 *
 * @param wallMillis its own clock
 * @param correctedMillis the same, or the common time if its clock is surely wrong. It may go back
 * @param earliestMillis a time that most clocks have surely reached, or both of two; 0 if it knows
 *     none
 * @param latestMillis the corrected time, or a later one if the common time may be well ahead of
 *     that
 */
public record ClockReading(
        long wallMillis, long correctedMillis, long earliestMillis, long latestMillis) {

    public ClockReading {
        wallMillis = Math.max(0, wallMillis);
        correctedMillis = Math.max(0, correctedMillis);
        earliestMillis = Math.max(0, earliestMillis);
        latestMillis = Math.max(0, latestMillis);
    }

    /** That of a member which trusts its clock. */
    public static ClockReading trusted(long millis) {
        return new ClockReading(millis, millis, millis, millis);
    }

    /** That of a node which has no clock to check its own by. */
    public static ClockReading unchecked(long millis) {
        return new ClockReading(millis, millis, 0, millis);
    }
}
