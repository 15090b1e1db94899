package io.quorate.verify.cycle;

/**
 * An edge of the dependency graph: the transaction {@code from} must come before {@code to}.
 *
 * @param why the reason, for the explanation of an anomaly
 */
record Dependency(int from, int to, Kind kind, String why) {

    /** Adya's kinds of dependency, plus real-time order. */
    enum Kind {
        /** {@code to} wrote the version that follows the one which {@code from} wrote. */
        WRITE_WRITE,
        /** {@code to} read what {@code from} wrote. */
        WRITE_READ,
        /** {@code from} read a version that {@code to} then replaced. */
        READ_WRITE,
        /** {@code from} completed before {@code to} began. */
        REAL_TIME
    }
}
