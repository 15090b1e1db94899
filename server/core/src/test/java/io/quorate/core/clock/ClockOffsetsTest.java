package io.quorate.core.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.core.NodeId;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

final class ClockOffsetsTest {

    private static final long SECOND_MICROS = 1_000_000;
    private static final long NOW = 1_800_000_000 * SECOND_MICROS;
    private static final long TWO_DAYS = 172_800 * SECOND_MICROS;
    private static final List<NodeId> PEERS =
            IntStream.rangeClosed(2, 9).mapToObj(i -> new NodeId("n" + i)).toList();

    private final ClockOffsets offsets = new ClockOffsets();

    /** A peer has an offset, and answers at once. */
    private void read(int peer, long atMicros, long offset) {
        offsets.add(PEERS.get(peer), atMicros * 1_000, atMicros * 1_000, NOW + atMicros + offset);
    }

    private long correction(long atMicros, long ownOffset) {
        long own = NOW + atMicros + ownOffset;
        return offsets.read(atMicros * 1_000, own).correctedMillis() * 1_000 - own;
    }

    @Test
    void aCorrectionNeedsThreeClocksAndAMajorityAgainstItsOwn() {
        offsets.setPeers(PEERS.subList(0, 1));
        read(0, 0, 0);
        assertEquals(0, correction(0, TWO_DAYS));

        offsets.setPeers(PEERS.subList(0, 5));
        read(1, 0, 0);
        read(7, 0, 0);
        assertEquals(Optional.empty(), offsets.ownOffset(0, NOW));
        read(2, 0, 0);
        assertEquals(0, correction(0, TWO_DAYS), "half of all clocks may be right");
        read(3, 0, 0);
        assertNear(-TWO_DAYS, correction(0, TWO_DAYS), 1_000);
    }

    @Test
    void aClockThatJumpsInAPartitionIsCorrectedAtOnceAndOneThatIsNearlyRightNever() {
        offsets.setPeers(PEERS.subList(0, 2));
        read(0, 0, 0);
        read(1, 0, 0);
        assertEquals(0, correction(0, 240_000));
        assertEquals(0, correction(3_600 * SECOND_MICROS, SECOND_MICROS));
        assertNear(TWO_DAYS, correction(3_600 * SECOND_MICROS, -TWO_DAYS), 1_000);
    }

    @Test
    void aSlowPongChangesNothingAndAJumpOfThePeerShowsAtOnce() {
        offsets.setPeers(PEERS.subList(0, 2));
        read(0, 0, 0);
        read(1, 0, 0);
        offsets.add(PEERS.getFirst(), 0, 2_000_000_000, NOW + 2 * SECOND_MICROS);
        assertNear(
                0,
                offsets.offset(PEERS.getFirst(), 2_000_000_000, NOW + 2 * SECOND_MICROS)
                        .orElseThrow()
                        .middle(),
                10);

        offsets.add(PEERS.getFirst(), 2_000_000_000, 3_000_000_000L, Long.MAX_VALUE);
        assertTrue(
                offsets.offset(PEERS.getFirst(), 3_000_000_000L, NOW)
                        .orElseThrow()
                        .surelyExceeds(TWO_DAYS));
    }

    @Test
    void ofTwoClocksThatDifferNeitherEndsATimeToLiveEarly() {
        offsets.setPeers(PEERS.subList(0, 2));
        assertEquals(0, offsets.read(0, NOW).earliestMillis());
        read(0, 0, 0);
        assertNear(NOW / 1_000, offsets.read(0, NOW + TWO_DAYS).earliestMillis(), 1);
        assertNear(NOW / 1_000, offsets.read(0, NOW - TWO_DAYS).latestMillis(), 1);
    }

    /** A clock with a constant offset and drift. */
    private record Clock(long offset, double drift) {
        long at(long micros) {
            return NOW + offset + micros + Math.round(micros * drift);
        }
    }

    @Test
    @Tag("slow")
    void theTruthLiesWithinTheErrorAndAWrongMinorityMovesNobody() {
        for (int seed = 1; seed <= 20_000; seed++) simulate(seed);
    }

    /** Pings with uneven delays and with losses. Clock 0 is the member's own. */
    private static void simulate(int seed) {
        var random = new SplittableRandom(seed);
        int size = random.nextInt(3, 10);
        List<Clock> clocks = new ArrayList<>();
        int wrong = random.nextInt((size + 1) / 2);
        for (int i = 0; i < size; i++) {
            long reach = i < wrong ? TWO_DAYS >> random.nextInt(20) : 100_000;
            clocks.add(
                    new Clock(
                            random.nextLong(-reach, reach),
                            random.nextDouble(-0.9, 0.9) / ClockOffsets.MICROS_PER_DRIFT));
        }
        List<Clock> right = List.copyOf(clocks.subList(wrong, size));
        Collections.shuffle(clocks, random);
        var offsets = new ClockOffsets();
        offsets.setPeers(PEERS.subList(0, size - 1));
        long now = 0;
        for (int round = 0; round < 4; round++) {
            for (int peer = 1; peer < size; peer++) {
                if (round > 0 && random.nextBoolean()) continue;
                long read = now + random.nextLong(1L << random.nextInt(1, 21));
                long received = read + random.nextLong(1L << random.nextInt(1, 21));
                offsets.add(
                        PEERS.get(peer - 1),
                        now * 1_000,
                        received * 1_000,
                        clocks.get(peer).at(read));
                now = received;
            }
            now += random.nextLong(1L << random.nextInt(1, 30));
            check(seed, offsets, clocks, right, now);
        }
    }

    private static void check(
            int seed, ClockOffsets offsets, List<Clock> clocks, List<Clock> right, long now) {
        long[] times = clocks.stream().mapToLong(clock -> clock.at(now)).sorted().toArray();
        long median = (times[(times.length - 1) / 2] + times[times.length / 2]) / 2;
        long own = clocks.getFirst().at(now);
        Estimate ownOffset = offsets.ownOffset(now * 1_000, own).orElseThrow();
        for (int i = 0; i < clocks.size(); i++) {
            Estimate shown =
                    i == 0
                            ? ownOffset
                            : offsets.offset(PEERS.get(i - 1), now * 1_000, own).orElseThrow();
            assertTrue(
                    Math.abs(clocks.get(i).at(now) - median - shown.middle()) <= shown.error(),
                    () -> "seed " + seed);
        }
        ClockReading reading = offsets.read(now * 1_000, own);
        long corrected = reading.correctedMillis() * 1_000;
        assertTrue(
                reading.earliestMillis() <= median / 1_000
                        && reading.latestMillis()
                                >= (median - ClockOffsets.TOLERANCE_MICROS) / 1_000,
                () -> "seed " + seed);
        LongSummaryStatistics ofRight =
                right.stream().mapToLong(clock -> clock.at(now)).summaryStatistics();
        long rounding = 1_000;
        long slack =
                rounding
                        + 2 * ownOffset.error()
                        + (reading.correctedMillis() == reading.wallMillis()
                                ? ClockOffsets.TOLERANCE_MICROS
                                : 0);
        assertTrue(
                corrected >= ofRight.getMin() - slack && corrected <= ofRight.getMax() + slack,
                () -> "seed " + seed);
    }

    @Test
    void learnersThatWereNeverReadDoNotKeepTheTimeUnknown() {
        offsets.setPeers(PEERS.subList(0, 5));
        read(0, 0, 0);
        assertEquals(0, offsets.read(0, NOW).earliestMillis());
        offsets.setLearners(PEERS.subList(2, 5));
        assertNear(NOW / 1_000, offsets.read(0, NOW).earliestMillis(), 1);
    }

    /** JUnit would compare these as floats, which are too coarse for times. */
    private static void assertNear(long expected, long actual, long error) {
        assertTrue(Math.abs(expected - actual) <= error, () -> actual + " is not " + expected);
    }
}
