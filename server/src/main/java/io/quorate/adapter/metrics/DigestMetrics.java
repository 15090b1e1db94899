package io.quorate.adapter.metrics;

import io.micrometer.core.instrument.Counter;

import java.util.function.Supplier;

/**
 * The metrics of corruption checks, recorded once for each digest comparison or scrub. Safe to
 * share between threads. The gauges show the worst group. The gauges for a corrupt state and for
 * diverged states stay 1 while an operator has to investigate.
 */
public final class DigestMetrics {

    /** The timestamp that means that no comparison or scrub has run yet. */
    private static final long NEVER = Long.MIN_VALUE;

    private final RepairMetrics repairs;
    private final Counter mismatches;
    private final Counter scrubs;
    private final Counter scrubbedBytes;
    private final Counter scrubMismatches;

    DigestMetrics(Meters meters, RepairMetrics repairs, Supplier<NodeStats> stats) {
        this.repairs = repairs;
        meters.gauge(
                "quorate.state.unsound",
                "1 while this node's state is not shown",
                () -> stats.get().max(group -> group.digests().isCorrupt ? 1 : 0));
        meters.gauge(
                "quorate.states.divided",
                "1 while states differ, none a majority's",
                () -> stats.get().max(group -> group.digests().isDiverged ? 1 : 0));
        meters.gauge(
                "quorate.digest.age.seconds",
                "Since the members' states were compared",
                () -> stats.get().max(group -> secondsSince(group.digests().comparedNanos)));
        meters.gauge(
                "quorate.scrub.age.seconds",
                "Since all of the store was read through",
                () -> stats.get().max(group -> secondsSince(group.digests().scrubbedNanos)));
        mismatches = meters.counter("quorate.digest.mismatches", "Comparisons that differed");
        scrubs = meters.counter("quorate.scrub.runs", "How often all of the store was read");
        scrubbedBytes = meters.counter("quorate.scrub.bytes", "Read of the store by scrubs");
        scrubMismatches =
                meters.counter("quorate.scrub.mismatches", "Scrubs that found other rows");
    }

    private static double secondsSince(long nanos) {
        return nanos == NEVER ? Double.NaN : (System.nanoTime() - nanos) / 1e9;
    }

    /**
     * Creates the corruption status of a new group. The gauges cover it as long as the node's
     * statistics include the group.
     */
    public OfGroup ofNewGroup() {
        return new OfGroup();
    }

    /** The results of one group's corruption checks. */
    public final class OfGroup {

        private volatile boolean isCorrupt;
        private volatile boolean isDiverged;
        private volatile long comparedNanos = NEVER;
        private volatile long scrubbedNanos = NEVER;

        private OfGroup() {}

        boolean isCorrupt() {
            return isCorrupt;
        }

        boolean isDiverged() {
            return isDiverged;
        }

        /** A comparison found no difference. */
        public void matched() {
            comparedNanos = System.nanoTime();
            isDiverged = false;
        }

        /** A comparison found states that differ from the majority's or are corrupt. */
        public void mismatched() {
            matched();
            mismatches.increment();
        }

        /** A comparison found that no majority agrees. */
        public void diverged() {
            mismatched();
            isDiverged = true;
        }

        /** This node's state is corrupt, and was quarantined. */
        public void quarantined() {
            isCorrupt = true;
            repairs.quarantined();
        }

        /** This node has replaced its state with a healthy one. */
        public void replaced() {
            isCorrupt = false;
            repairs.replaced();
        }

        /** This node's state was suspected of corruption, but has proved healthy. */
        public void cleared() {
            isCorrupt = false;
        }

        /** A scrub has read the whole store, and found no corruption. */
        public void scrubbed(long bytes) {
            scrubs.increment();
            scrubbedBytes.increment((double) bytes);
            scrubbedNanos = System.nanoTime();
        }

        /** A scrub has read the whole store, and found corruption. */
        public void foundCorruption(long bytes) {
            scrubbed(bytes);
            scrubMismatches.increment();
        }
    }
}
