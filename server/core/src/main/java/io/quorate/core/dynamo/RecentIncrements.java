package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The history of the latest counter increments that this replica coordinated. A delete must remove
 * only the increments that it has seen, and keep concurrent ones. The counter's row stores only the
 * sum of the increments, so this history is needed to tell how much of the sum the delete saw. The
 * history is kept only in memory. If it is lost, a delete leaves the whole sum in place.
 */
final class RecentIncrements {

    /**
     * The memory limit, enough for a few thousand increments. To find the increments that are
     * concurrent with a delete, the replica needs only those of the last few milliseconds.
     */
    private static final int BYTES_MAX = 256 << 10;

    private static final int INCREMENT_BYTES = 64;

    private static final class Increment {
        final Bytes key;
        final Dot dot;
        final long amount;

        /**
         * True if this increment did more than add {@code amount} to this replica's subtotal of the
         * counter, for example if it started a new subtotal. The amounts of recent increments
         * cannot be summed across such an increment.
         */
        boolean isBase;

        Increment(Bytes key, Dot dot, long amount, boolean isBase) {
            this.key = key;
            this.dot = dot;
            this.amount = amount;
            this.isBase = isBase;
        }
    }

    /**
     * What remains of this replica's subtotal of a counter after a delete. A delete removes only
     * the increments that the deleting client saw.
     *
     * @param sum the sum of the remaining increments; empty if there are none
     * @param whenWritten a task to run once the sum is stored. The task forgets the deleted
     *     increments, so that another delete cannot bring them back
     */
    record Rest(Optional<BigInteger> sum, Runnable whenWritten) {}

    private final ArrayDeque<Increment> increments = new ArrayDeque<>();
    private DotSet forgotten = DotSet.NONE;
    private long bytes;

    /**
     * Records an increment of a counter. {@code replaced} has the write ids of the counter's
     * earlier subtotals, which this increment's subtotal replaces.
     */
    void add(Bytes key, Dot dot, long amount, DotSet replaced) {
        boolean isBase = replaced.size() == 0 || !DotSet.of(dot).gapless().covers(replaced);
        increments.add(new Increment(Bytes.wrap(key.toArray()), dot, amount, isBase));
        bytes += INCREMENT_BYTES + key.size();
        while (bytes > BYTES_MAX) {
            Increment oldest = increments.remove();
            bytes -= INCREMENT_BYTES + oldest.key.size();
            forgotten = DotSet.of(oldest.dot).gapless();
        }
    }

    /**
     * Finds the increments in this replica's subtotal of a counter that a delete has not seen.
     * Those increments survive the delete. Each replica keeps its own subtotal. Returns empty if
     * the subtotal cannot be split: either the delete saw none of its increments, or the history is
     * too short to tell which ones the delete saw.
     *
     * @param share the write id of the subtotal, which this process must have written
     */
    Optional<Rest> unseenBy(Bytes key, Dot share, DotSet seen) {
        DotSet ofIncarnation = DotSet.of(share).gapless();
        BigInteger sum = BigInteger.ZERO;
        Optional<Rest> rest = Optional.empty();
        for (Increment each : increments.reversed()) {
            if (!each.key.equals(key)) continue;
            // The delete has seen this increment, so only the later ones survive.
            if (seen.covers(each.dot))
                return Optional.of(rest.orElse(new Rest(Optional.empty(), () -> {})));
            if (each.isBase || !ofIncarnation.covers(each.dot)) return Optional.empty();
            sum = sum.add(BigInteger.valueOf(each.amount));
            rest = Optional.of(new Rest(Optional.of(sum), () -> each.isBase = true));
        }
        return rest.filter(_ -> seen.covers(forgotten));
    }
}
