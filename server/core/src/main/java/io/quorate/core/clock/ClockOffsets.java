package io.quorate.core.clock;

import io.quorate.core.NodeId;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One member's estimates of the other members' wall clocks. It samples each with Cristian's
 * algorithm, and trusts the best recent sample, as NTP does. The common time is the median of all
 * clocks, as in the Berkeley algorithm, so a minority of wrong clocks cannot move it outside the
 * range of the correct ones.
 *
 * <p>Samples are extrapolated with this member's monotonic clock, so a jump of its own wall clock
 * shows at once, even during a partition.
 */
public final class ClockOffsets {

    /**
     * How far a member's clock may be from the median of all members' clocks. If a member is
     * certain that its clock is further off, it uses the median as its time.
     */
    public static final long TOLERANCE_MICROS = 250_000;

    private static final int SAMPLES_MAX = 8;

    /** The fewest clocks needed to identify a wrong one. If two disagree, either may be wrong. */
    private static final int CLOCKS_MIN = 3;

    /** Clocks are assumed to drift by at most 1 part in 1,000, which is twice NTP's slew limit. */
    static final long MICROS_PER_DRIFT = 1_000;

    /** The latest accepted time, about the year 11,000, so that sums cannot overflow. */
    private static final long WALL_MICROS_MAX = 1L << 58;

    /** A peer's wall clock time, read at some moment between a request and its response. */
    private record Sample(long sentNanos, long receivedNanos, long wallMicros) {

        /** Estimates the peer's time now. The extra 2 microseconds cover rounding errors. */
        Estimate at(long nowNanos) {
            long longest = (nowNanos - sentNanos) / 1_000;
            long drift = longest / MICROS_PER_DRIFT + 2;
            return new Estimate(
                    wallMicros + (nowNanos - receivedNanos) / 1_000 - drift,
                    wallMicros + longest + drift);
        }
    }

    private final Map<NodeId, ArrayDeque<Sample>> peers = new TreeMap<>();

    private final Set<NodeId> learners = new TreeSet<>();

    /**
     * Sets the learners. The median of the clocks always counts the voters, but counts a learner
     * only once its clock has been sampled, because the learner may be down.
     */
    public void setLearners(Collection<NodeId> ids) {
        learners.clear();
        learners.addAll(ids);
    }

    /** How many clocks the median is taken over, including this member's own. */
    private int members() {
        int members = 1;
        for (var peer : peers.entrySet()) {
            if (!peer.getValue().isEmpty() || !learners.contains(peer.getKey())) members++;
        }
        return members;
    }

    /** Sets the other members. Only their clocks count. */
    public void setPeers(Collection<NodeId> others) {
        peers.keySet().retainAll(others);
        others.forEach(peer -> peers.computeIfAbsent(peer, _ -> new ArrayDeque<>()));
    }

    /**
     * Adds a sample of a peer's clock. Older samples that contradict it are dropped, because the
     * peer's clock must have been stepped.
     */
    public void add(NodeId peer, long sentNanos, long receivedNanos, long wallMicros) {
        ArrayDeque<Sample> samples = peers.get(peer);
        if (samples == null) return;
        long micros = Math.clamp(wallMicros, -WALL_MICROS_MAX, WALL_MICROS_MAX);
        var next = new Sample(sentNanos, receivedNanos, micros);
        samples.removeIf(earlier -> !earlier.at(receivedNanos).overlaps(next.at(receivedNanos)));
        if (samples.size() == SAMPLES_MAX) samples.remove();
        samples.add(next);
    }

    private Optional<Estimate> time(NodeId peer, long nowNanos) {
        return Stream.ofNullable(peers.get(peer))
                .flatMap(ArrayDeque::stream)
                .map(sample -> sample.at(nowNanos))
                .min(Comparator.comparingLong(Estimate::error));
    }

    /**
     * A range that contains the median of all members' clocks, even if some were not sampled. Empty
     * if the cluster is too small, or no majority was sampled.
     */
    private Optional<Estimate> commonTime(long nowNanos, long wallMicros) {
        return members() < CLOCKS_MIN ? Optional.empty() : median(nowNanos, wallMicros);
    }

    private Optional<Estimate> median(long nowNanos, long wallMicros) {
        List<Estimate> clocks = new ArrayList<>(List.of(Estimate.exactly(wallMicros)));
        peers.keySet().forEach(peer -> time(peer, nowNanos).ifPresent(clocks::add));
        int members = members();
        if (2 * clocks.size() <= members) return Optional.empty();
        long[] lows = clocks.stream().mapToLong(Estimate::low).sorted().toArray();
        long[] highs = clocks.stream().mapToLong(Estimate::high).sorted().toArray();
        int unread = members - clocks.size();
        return Optional.of(new Estimate(lows[(members - 1) / 2 - unread], highs[members / 2]));
    }

    /** How far this member's clock is ahead of the median of all clocks; empty if unknown. */
    public Optional<Estimate> ownOffset(long nowNanos, long wallMicros) {
        return commonTime(nowNanos, wallMicros).map(Estimate.exactly(wallMicros)::minus);
    }

    /** How far a peer's clock is ahead of the median of all clocks; empty if unknown. */
    public Optional<Estimate> offset(NodeId peer, long nowNanos, long wallMicros) {
        return time(peer, nowNanos)
                .flatMap(its -> commonTime(nowNanos, wallMicros).map(its::minus));
    }

    /** The current time, with a lower and an upper bound for decisions such as expiry. */
    public ClockReading read(long nowNanos, long wallMicros) {
        Optional<Estimate> median = median(nowNanos, wallMicros);
        long corrected = wallMicros;
        if (median.isPresent() && members() >= CLOCKS_MIN) {
            Estimate offset = Estimate.exactly(wallMicros).minus(median.get());
            if (offset.surelyExceeds(TOLERANCE_MICROS)) corrected -= offset.middle();
        }
        long high = median.map(Estimate::high).orElse(corrected);
        long latest = high > corrected + TOLERANCE_MICROS ? high : corrected;
        return new ClockReading(
                wallMicros / 1_000,
                corrected / 1_000,
                median.map(Estimate::low).orElse(0L) / 1_000,
                latest / 1_000);
    }
}
