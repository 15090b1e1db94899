package io.quorate.core.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Dots;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingChange;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.causal.Sibling;
import io.quorate.core.placement.Zones;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rules of the small values of this package. */
class ValuesTest {

    private static final Dot DOT = Dot.first(0, 1);

    private static Bytes key(String text) {
        return Bytes.utf8(text);
    }

    private static Sibling value(Dot dot, int bytes) {
        return new Sibling(dot, 0, Optional.of(Bytes.wrap(new byte[bytes])));
    }

    private static Dots runs(int count) {
        return Dots.of(
                IntStream.rangeClosed(1, count)
                        .mapToObj(life -> Dots.of(Dot.first(0, life)).runs().getFirst())
                        .toList());
    }

    @Test
    void theFirstRowFitsAPageHoweverLargeItIs() {
        var allowance = new Allowance(RingLimits.defaults());
        assertEquals(List.of(true, false), List.of(allowance.takes(2 << 20), allowance.takes(1)));
    }

    @Test
    void aSpanIsOneKeyOnlyIfNoOtherLiesInIt() {
        assertEquals(
                List.of(true, false, false, false),
                Stream.of("a\0", "b\0", "ab", "a\0\0")
                        .map(to -> new Span(key("a"), key(to), 1).isOneKey())
                        .toList());
    }

    @Test
    void aSpanContainsItsStartAndNotItsEnd() {
        var span = new Span(key("b"), key("d"), 1);
        assertEquals(
                List.of("b", "c"),
                Stream.of("a", "b", "c", "d").filter(text -> span.contains(key(text))).toList());
        assertThrows(IllegalArgumentException.class, () -> new Span(key("b"), key("d"), 0));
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
                                Row.of(value(DOT, Merging.ROW_BYTES_MAX), Dots.NONE),
                                new Row(many, Dots.of(many.getLast().dot()).gapless()))
                        .map(Merging::fits)
                        .toList());
    }

    @Test
    void aRecountFollowsOnlyTheChangesBehindIt() {
        var recount = new Recount();
        recount.add(new Page(new TreeMap<>(), Optional.of(key("m")), Dots.NONE));
        var one = new Totals(1, 0, 0, 0, 0);
        recount.changed(key("a"), one);
        recount.changed(key("m"), one);
        assertEquals(one, recount.totals());
    }

    @Test
    void aFloorShowsALossOnlyIfItEndsInsideAClosedLife() {
        Dots life = Dots.before(0, 2).without(Dots.before(0, 1));
        Clock closed = Clock.NONE.closing(life);
        Dots intoTheNextLife = Dots.of(Dot.first(0, 2));
        assertEquals(
                List.of(true, false, false),
                Stream.of(Dots.of(DOT), life, intoTheNextLife).map(closed::hasLost).toList());
    }

    @Test
    void onlyTheFirstReplicasOfARestoredRingServeAtOnce() {
        List<NodeId> nodes = Stream.of("n1", "n2").map(NodeId::new).toList();
        var settings = new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS);
        Ring old = Ring.found(settings, Bytes.wrap(new byte[Ring.SECRET_BYTES]), nodes, Zones.NONE);
        Ring first = old.restored().after(new RingChange.Follow(), nodes.subList(0, 1), Zones.NONE);
        Ring later = first.after(new RingChange.Follow(), nodes.subList(1, 2), Zones.NONE);
        Ledger restored = Ledger.first(old, nodes.getFirst()).restored(old.restored());
        Ledger empty = Ledger.first(old.restored(), nodes.getFirst());
        assertEquals(
                List.of(Condition.SERVING, Condition.JOINING, Condition.JOINING),
                List.of(
                        restored.under(first, nodes.getFirst()).condition(nodes.getFirst()),
                        empty.under(first, nodes.getFirst()).condition(nodes.getFirst()),
                        restored.under(later, nodes.getLast()).condition(nodes.getLast())));
    }
}
