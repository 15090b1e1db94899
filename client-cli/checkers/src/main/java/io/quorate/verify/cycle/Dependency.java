package io.quorate.verify.cycle;

/**
 * The reason why one transaction comes before another.
 *
 * @param from the number of the first
 * @param to the number of the second
 * @param why the reason in words
 */
record Dependency(int from, int to, Kind kind, String why) {

    /** Adya's kinds of dependency, plus real-time order. */
    enum Kind {
        /** The second wrote the version after the first's. */
        WRITE_WRITE,
        /** The second read what the first wrote. */
        WRITE_READ,
        /** The first read the version before the one that the second wrote. */
        READ_WRITE,
        /** The first completed before the second began. */
        REAL_TIME
    }
}
