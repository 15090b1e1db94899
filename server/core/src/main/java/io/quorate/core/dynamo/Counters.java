package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.Sibling;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * Counter CRDTs. A counter's value is the sum of its subtotals ("shares"). Each replica adds to its
 * own subtotal, and starts a new one after a restart. So only one process ever updates a subtotal,
 * and nothing is counted twice.
 */
final class Counters {

    private Counters() {}

    /**
     * Sums a counter's subtotals, which must be sorted by write id. A replica starts a new subtotal
     * at each restart. If several versions of one subtotal are present, only the latest counts.
     */
    static BigInteger sum(List<Sibling> shares) {
        BigInteger sum = BigInteger.ZERO;
        for (int i = 0; i < shares.size(); i++) {
            Dot dot = shares.get(i).dot();
            boolean isOutdated =
                    i + 1 < shares.size()
                            && DotSet.of(shares.get(i + 1).dot()).gapless().covers(dot);
            Bytes share = shares.get(i).value().orElseThrow();
            if (!isOutdated && !share.isEmpty()) sum = sum.add(new BigInteger(share.toArray()));
        }
        return sum;
    }

    static Bytes share(BigInteger amount) {
        return Bytes.wrap(amount.toByteArray());
    }

    /** The counter as clients see it: one value in decimal, or none. */
    static List<Sibling> visibleValues(List<Sibling> shares) {
        if (shares.isEmpty()) return shares;
        Bytes decimal = Bytes.utf8(sum(shares).toString());
        return List.of(new Sibling(shares.getLast().dot(), 0, Optional.of(decimal)));
    }

    /**
     * Returns the write ids of the counter subtotals that an increment merges into its own, to keep
     * the row small. It always merges this process's previous subtotal. It merges this replica's
     * subtotals from before a restart, and then those of removed replicas, only once all their
     * writes have arrived. Only the first remaining replica in the replica set merges subtotals of
     * removed replicas, so that nothing is counted twice.
     *
     * @param seen the version vector of the increment's coordinator
     */
    static DotSet takenOverBy(Dot write, Ring ring, DotSet seen) {
        DotSet own = DotSet.of(write).gapless();
        DotSet past = DotSet.before(write.seat(), write.incarnation());
        if (!seen.covers(past)) return own;
        DotSet former = DotSet.NONE;
        for (int seat = 0; seat < ring.seats().size(); seat++) {
            if (ring.stage(seat) == Ring.Stage.GONE && seen.covers(DotSet.ofSeat(seat)))
                former = former.with(DotSet.ofSeat(seat));
            else if (seat < write.seat()) return own.with(past);
        }
        return own.with(past).with(former);
    }
}
