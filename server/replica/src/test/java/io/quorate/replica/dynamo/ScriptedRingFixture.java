package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.ClockReport;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.replica.dynamo.sim.RingNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Four members whose network loses everything, so that a test plays the peers of one of them. The
 * fourth is outside the ring.
 */
abstract class ScriptedRingFixture extends RingFixture {

    static final RingLimits SMALL_PAGES =
            new RingLimits(2, 1 << 20, 512, 1 << 20, 1 << 20, 1 << 20);

    /** A write of b, in an incarnation that is none of the past ones. */
    static final Dot DOT = Dot.first(1, Dot.INCARNATIONS - 2);

    static final Row MILK = row(DOT, 4);
    static final Hint.Id FOR_C = new Hint.Id(2, DOT);

    RingNode outsider;

    ScriptedRingFixture() {
        beginIsolated(3, SMALL_PAGES);
    }

    final void beginIsolated(int copies, RingLimits limits) {
        int majority = RingSettings.majority(copies);
        begin(
                4,
                new RingSettings(copies, majority, majority, RingSettings.Conflict.SIBLINGS),
                limits);
        outsider = cluster.nodes.getLast();
        cluster.loss = (_, _, _) -> true;
    }

    static Row row(Dot dot, int valueBytes) {
        return Row.of(
                new Sibling(dot, 0, Optional.of(Bytes.wrap(new byte[valueBytes]))), DotSet.NONE);
    }

    /** The last page of a replica with one row. */
    static RowPage page(Row row) {
        return new RowPage(new TreeMap<>(Map.of(CART, row)), Optional.empty(), row.dots());
    }

    static ClockReport report(ReplicaCondition condition, DotSet seen) {
        return new ClockReport(condition, seen, DotSet.NONE, 0, true, DotSet.NONE);
    }

    /** The messages of one kind that leave soon after a message. */
    <T extends RingMessage> List<T> responds(
            Class<T> kind, RingNode from, RingNode to, RingMessage message) {
        List<T> heard = capture(kind);
        deliver(from, to, message);
        time.advance(50);
        return List.copyOf(heard);
    }

    /** Some members tell a the same, several times in each beat. */
    void keepReporting(long millis, ClockReport report, RingNode... members) {
        for (long end = time.millis() + millis; time.millis() < end; time.advance(200)) {
            for (RingNode member : members) deliver(member, a, new RingMessage.Compared(report));
        }
    }

    /** Runs of one dot each, in an old life of b. */
    static DotSet scattered(int runs) {
        long first = Dot.first(1, 1).number();
        return DotSet.of(
                LongStream.range(0, runs)
                        .mapToObj(run -> new DotSet.Run(first + 2 * run, first + 2 * run + 1))
                        .toList());
    }

    /** The answer to a pull of dots that were all closed. */
    static RingMessage closed(DotSet dots) {
        return new RingMessage.Missing(
                new TreeMap<>(), new RowPage(new TreeMap<>(), Optional.empty(), dots), dots);
    }

    void startJoining(RingNode replica) {
        replica.tearJournal(0);
        time.advance(50);
        assertEquals(ReplicaCondition.JOINING, replica.status().condition());
    }

    /** It stays so, because its journal does not take the removal of the bad row. */
    void corrupt(RingNode replica) {
        replica.corrupt(Bytes.utf8("rotten"));
        replica.isJournalStalled = true;
        deliver(b, replica, new RingMessage.Merge(1, Bytes.utf8("rotten"), MILK));
        assertEquals(ReplicaCondition.DAMAGED, replica.status().condition());
    }
}
