package io.quorate.replica.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.Condition;
import io.quorate.core.dynamo.Hint;
import io.quorate.core.dynamo.Message;
import io.quorate.core.dynamo.Page;
import io.quorate.core.dynamo.Report;
import io.quorate.core.dynamo.RingLimits;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Four members whose network loses everything, so that a test plays the peers of one of them. The
 * fourth is outside the ring.
 */
abstract class ScriptedScene extends RingScene {

    static final RingLimits SMALL_PAGES =
            new RingLimits(2, 1 << 20, 512, 1 << 20, 1 << 20, 1 << 20);

    /** A write of b, in an incarnation that is none of the past ones. */
    static final Dot DOT = Dot.first(1, Dot.LIVES - 2);

    static final Row MILK = row(DOT, 4);
    static final Hint.Id FOR_C = new Hint.Id(2, DOT);

    RingNode outsider;

    ScriptedScene() {
        beginApart(3, SMALL_PAGES);
    }

    final void beginApart(int copies, RingLimits limits) {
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
                new Sibling(dot, 0, Optional.of(Bytes.wrap(new byte[valueBytes]))), Dots.NONE);
    }

    /** The last page of a replica with one row. */
    static Page page(Row row) {
        return new Page(new TreeMap<>(Map.of(CART, row)), Optional.empty(), row.dots());
    }

    static Report report(Condition condition, Dots seen) {
        return new Report(condition, seen, Dots.NONE, 0, true, Dots.NONE);
    }

    /** The messages of one kind that leave soon after a message. */
    <T extends Message> List<T> answers(
            Class<T> kind, RingNode from, RingNode to, Message message) {
        List<T> heard = overhear(kind);
        deliver(from, to, message);
        time.pass(50);
        return List.copyOf(heard);
    }

    /** Some members tell a the same, several times in each beat. */
    void keepReporting(long millis, Report report, RingNode... members) {
        for (long end = time.millis() + millis; time.millis() < end; time.pass(200)) {
            for (RingNode member : members) deliver(member, a, new Message.Compared(report));
        }
    }

    /** Runs of one dot each, in an old life of b. */
    static Dots scattered(int runs) {
        long first = Dot.first(1, 1).number();
        return Dots.of(
                LongStream.range(0, runs)
                        .mapToObj(run -> new Dots.Run(first + 2 * run, first + 2 * run + 1))
                        .toList());
    }

    /** The answer to a pull of dots that were all closed. */
    static Message closed(Dots dots) {
        return new Message.Missing(
                new TreeMap<>(), new Page(new TreeMap<>(), Optional.empty(), dots), dots);
    }

    void startJoining(RingNode replica) {
        replica.tearJournal(0);
        time.pass(50);
        assertEquals(Condition.JOINING, replica.status().condition());
    }

    /** It stays so, because its journal does not take the removal of the bad row. */
    void damage(RingNode replica) {
        replica.rot(Bytes.utf8("rotten"));
        replica.isJournalStalled = true;
        deliver(b, replica, new Message.Merge(1, Bytes.utf8("rotten"), MILK));
        assertEquals(Condition.DAMAGED, replica.status().condition());
    }
}
