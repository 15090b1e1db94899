package io.quorate.adapter.udp;

/**
 * The anti-replay window over a sender's last 64 counters (RFC 4303, section 3.4.3). Counters begin
 * at 1.
 */
final class ReplayWindow {

    private long highest;

    /** Bit n stands for the counter that lies n behind the highest. */
    private long seen = 1;

    /** Whether the counter has not come yet, and is not too old to tell. */
    boolean isNew(long counter) {
        if (counter > highest) return true;
        return counter > highest - Long.SIZE && (seen & (1L << (highest - counter))) == 0;
    }

    /** Adds a new counter, once its datagram has proved genuine. */
    void add(long counter) {
        if (counter > highest) {
            seen = counter - highest < Long.SIZE ? seen << (counter - highest) : 0;
            highest = counter;
        }
        seen |= 1L << (highest - counter);
    }
}
