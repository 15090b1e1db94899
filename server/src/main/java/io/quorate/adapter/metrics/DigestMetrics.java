package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;

import java.util.function.Supplier;

/**
 * The metrics of corruption checks, recorded once for each comparison or scrub. Safe to share between
 * threads. The gauges show the worst group. The two alarms are 1 as long as an operator has to investigate.
 */
public final class DigestMetrics {

    /** There was no comparison or scrub yet. */
    private static final long NEVER = Long.MIN_VALUE;

    private final RepairMetrics repairs;
    private final Counter mismatches;
    private final Counter scrubs;
    private final Counter scrubbedBytes;
    private final Counter rotten;

    DigestMetrics(Meters meters, RepairMetrics repairs, Supplier<Census> census) {
        this.repairs = repairs;
        meters.gauge(
                "quorate.state.unsound",
                "1 while this node's state is not shown",
                () -> census.get().max(group -> group.digests().isUnsound ? 1 : 0));
        meters.gauge(
                "quorate.states.divided",
                "1 while states differ, none a majority's",
                () -> census.get().max(group -> group.digests().isDivided ? 1 : 0));
        meters.gauge(
                "quorate.digest.age.seconds",
                "Since the members' states were compared",
                () -> census.get().max(group -> secondsSince(group.digests().comparedNanos)));
        meters.gauge(
                "quorate.scrub.age.seconds",
                "Since all of the store was read through",
                () -> census.get().max(group -> secondsSince(group.digests().scrubbedNanos)));
        mismatches = meters.counter("quorate.digest.mismatches", "Comparisons that differed");
        scrubs = meters.counter("quorate.scrub.runs", "How often all of the store was read");
        scrubbedBytes = meters.counter("quorate.scrub.bytes", "Read of the store by scrubs");
        rotten = meters.counter("quorate.scrub.mismatches", "Scrubs that found other rows");
    }

    private static double secondsSince(long nanos) {
        return nanos == NEVER ? Double.NaN : (System.nanoTime() - nanos) / 1e9;
    }

    /** Begins the record of a group. It shows in the gauges as long as the node's statistics include the group. */
    public OfGroup ofNewGroup() {
        return new OfGroup();
    }

    /** What is known of one group's state. */
    public final class OfGroup {

        private volatile boolean isUnsound;
        private volatile boolean isDivided;
        private volatile long comparedNanos = NEVER;
        private volatile long scrubbedNanos = NEVER;

        private OfGroup() {}

        boolean isUnsound() {
            return isUnsound;
        }

        boolean isDivided() {
            return isDivided;
        }

        /** A comparison found no difference. */
        public void alike() {
            comparedNanos = System.nanoTime();
            isDivided = false;
        }

        /** A comparison found states that differ from the majority's or are corrupt. */
        public void differ() {
            alike();
            mismatches.increment();
        }

        /** A comparison found that no majority agrees. */
        public void divided() {
            differ();
            isDivided = true;
        }

        /** This node's state is corrupt, and was quarantined. */
        public void condemned() {
            isUnsound = true;
            repairs.condemned();
        }

        /** This node has replaced its state with a healthy one. */
        public void replaced() {
            isUnsound = false;
            repairs.replaced();
        }

        /** This node's state was only suspected, and is healthy. */
        public void acquitted() {
            isUnsound = false;
        }

        /** A scrub has read the whole store, and found no corruption. */
        public void scrubbed(long bytes) {
            scrubs.increment();
            scrubbedBytes.increment((double) bytes);
            scrubbedNanos = System.nanoTime();
        }

        /** A scrub has read the whole store, and found corruption. */
        public void foundRotten(long bytes) {
            scrubbed(bytes);
            rotten.increment();
        }
    }
}
