package io.quorate.adapter.udp;

/** The anti-replay window (RFC 4303, 3.4.3) over a sender's last 64 counters, which start at 1. */
final class ReplayWindow {

    private long highest;

    /** Bit n is set if the counter {@code highest - n} has been received. */
    private long seen = 1;

    /** Whether a counter is unseen. One that is older than the window counts as seen. */
    boolean isNew(long counter) {
        if (counter > highest) return true;
        return counter > highest - Long.SIZE && (seen & (1L << (highest - counter))) == 0;
    }

    /** Marks a counter as seen. Call this only after its datagram is authenticated. */
    void add(long counter) {
        if (counter > highest) {
            seen = counter - highest < Long.SIZE ? seen << (counter - highest) : 0;
            highest = counter;
        }
        seen |= 1L << (highest - counter);
    }
}
