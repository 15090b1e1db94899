package io.quorate.core.clock;

/** A time or an offset that is known to lie between two bounds, in microseconds. */
public record Estimate(long low, long high) {

    public static Estimate exactly(long micros) {
        return new Estimate(micros, micros);
    }

    public long middle() {
        return low + (high - low) / 2;
    }

    /** The largest possible distance between the true value and the midpoint of the bounds. */
    public long error() {
        return high - middle();
    }

    /** Whether every value between the bounds is further from zero than this limit. */
    public boolean surelyExceeds(long micros) {
        return low > micros || high < -micros;
    }

    Estimate minus(Estimate other) {
        return new Estimate(low - other.high, high - other.low);
    }

    boolean overlaps(Estimate other) {
        return low <= other.high && other.low <= high;
    }
}
