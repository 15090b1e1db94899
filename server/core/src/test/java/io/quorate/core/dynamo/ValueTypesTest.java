package io.quorate.core.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.NodeClock;
import io.quorate.core.dynamo.api.PageBudget;
import io.quorate.core.dynamo.api.ReplicaCondition;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.RowPage;
import io.quorate.core.dynamo.api.RowTotals;
import io.quorate.core.dynamo.api.ScanRange;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rules of the small values of this package. */
class ValueTypesTest {

    private static final Dot DOT = Dot.first(0, 1);

    private static Bytes key(String text) {
        return Bytes.utf8(text);
    }

    private static Sibling value(Dot dot, int bytes) {
        return new Sibling(dot, 0, Optional.of(Bytes.wrap(new byte[bytes])));
    }

    private static DotSet runs(int count) {
        return DotSet.of(
                IntStream.rangeClosed(1, count)
                        .mapToObj(life -> DotSet.of(Dot.first(0, life)).runs().getFirst())
                        .toList());
    }

    @Test
    void theFirstRowFitsAPageHoweverLargeItIs() {
        var budget = new PageBudget(RingLimits.defaults());
        assertEquals(List.of(true, false), List.of(budget.tryAdd(2 << 20), budget.tryAdd(1)));
    }

    @Test
    void aRangeIsOneKeyOnlyIfNoOtherLiesInIt() {
        assertEquals(
                List.of(true, false, false, false),
                Stream.of("a\0", "b\0", "ab", "a\0\0")
                        .map(to -> new ScanRange(key("a"), key(to), 1).isOneKey())
                        .toList());
    }

    @Test
    void aRangeContainsItsStartAndNotItsEnd() {
        var span = new ScanRange(key("b"), key("d"), 1);
        assertEquals(
                List.of("b", "c"),
                Stream.of("a", "b", "c", "d").filter(text -> span.contains(key(text))).toList());
        assertThrows(IllegalArgumentException.class, () -> new ScanRange(key("b"), key("d"), 0));
    }

    @Test
    void aRowFitsOnlyIfItCanBeSentAndDecoded() {
        List<Sibling> many =
                Stream.iterate(DOT, Dot::next)
                        .limit(RowCodec.SIBLINGS_MAX + 1L)
                        .map(dot -> value(dot, 0))
                        .toList();
        assertEquals(
                List.of(true, false, false, false),
                Stream.of(
                                Row.of(value(DOT, 1), runs(RowCodec.RUNS_MAX)),
                                Row.of(value(DOT, 1), runs(RowCodec.RUNS_MAX + 1)),
                                Row.of(value(DOT, RowMerger.ROW_BYTES_MAX), DotSet.NONE),
                                new Row(many, DotSet.of(many.getLast().dot()).gapless()))
                        .map(row ->
                                RowMerger.fits(
                                        Ring.create(
                                                new RingSettings(
                                                        1, 1, 1, RingSettings.Conflict.SIBLINGS),
                                                Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                                                List.of(new NodeId("n1")),
                                                Zones.NONE),
                                        row))
                        .toList());
    }

    @Test
    void aRecountFollowsOnlyTheChangesBehindIt() {
        var recount = new RowMerger.Recount();
        recount.add(new RowPage(new TreeMap<>(), Optional.of(key("m")), DotSet.NONE));
        var one = new RowTotals(1, 0, 0, 0, 0);
        recount.onRowChanged(key("a"), one);
        recount.onRowChanged(key("m"), one);
        assertEquals(one, recount.totals);
    }

    @Test
    void aFloorShowsALossOnlyIfItEndsInsideAClosedIncarnation() {
        DotSet life = DotSet.before(0, 2).without(DotSet.before(0, 1));
        NodeClock closed = NodeClock.NONE.withClosed(life);
        DotSet intoTheNextLife = DotSet.of(Dot.first(0, 2));
        assertEquals(
                List.of(true, false, false),
                Stream.of(DotSet.of(DOT), life, intoTheNextLife).map(closed::hasLost).toList());
    }

    @Test
    void onlyTheFirstReplicasOfARestoredRingServeAtOnce() {
        List<NodeId> nodes = Stream.of("n1", "n2").map(NodeId::new).toList();
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring old =
                Ring.create(settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), nodes, Zones.NONE);
        Ring first =
                old.restored(7).after(new RingChange.Follow(), nodes.subList(0, 1), Zones.NONE);
        Ring later = first.after(new RingChange.Follow(), nodes.subList(1, 2), Zones.NONE);
        RingMetadata restored =
                RingMetadata.initial(old, nodes.getFirst()).restored(old.restored(7));
        RingMetadata empty = RingMetadata.initial(old.restored(7), nodes.getFirst());
        assertEquals(
                List.of(
                        ReplicaCondition.SERVING,
                        ReplicaCondition.JOINING,
                        ReplicaCondition.JOINING),
                List.of(
                        restored.withNewRing(first, nodes.getFirst()).condition(nodes.getFirst()),
                        empty.withNewRing(first, nodes.getFirst()).condition(nodes.getFirst()),
                        restored.withNewRing(later, nodes.getLast()).condition(nodes.getLast())));
    }
}
