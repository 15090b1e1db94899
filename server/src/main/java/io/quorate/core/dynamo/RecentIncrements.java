package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The last increments that this replica has coordinated. A share of a counter is a sum, so a delete
 * that has seen an earlier share cannot take its part out of a later one. With these, the share's
 * owner can. They are only in memory: without them the later share stays whole.
 */
final class RecentIncrements {

    /** Some thousand increments: a delete comes milliseconds after its read. */
    private static final int BYTES_MAX = 256 << 10;

    private static final int INCREMENT_BYTES = 64;

    private static final class Increment {
        final Bytes key;
        final Dot dot;
        final long amount;

        /**
         * Whether its share did not only add to the one before, so that nothing before it is known.
         */
        boolean isBase;

        Increment(Bytes key, Dot dot, long amount, boolean isBase) {
            this.key = key;
            this.dot = dot;
            this.amount = amount;
            this.isBase = isBase;
        }
    }

    /** What a delete leaves of a share. */
    static final class Rest {
        private final BigInteger sum;
        private final Optional<Increment> first;

        private Rest(BigInteger sum, Optional<Increment> first) {
            this.sum = sum;
            this.first = first;
        }

        /** Empty if nothing is left. */
        Optional<BigInteger> sum() {
            return first.map(_ -> sum);
        }

        /** The rest is the share now. A delete that has seen less must not bring more back. */
        void written() {
            first.ifPresent(its -> its.isBase = true);
        }
    }

    private final ArrayDeque<Increment> increments = new ArrayDeque<>();
    private DotSet forgotten = DotSet.NONE;
    private long bytes;

    /**
     * @param replaced the shares that the increment has taken into its own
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
     * The increments in this replica's share that a delete has not seen. Empty if it has seen none
     * of the share, or if that is not known.
     *
     * @param share the dot of the share, which is of this incarnation
     */
    Optional<Rest> unseenBy(Bytes key, Dot share, DotSet seen) {
        DotSet ofIncarnation = DotSet.of(share).gapless();
        BigInteger sum = BigInteger.ZERO;
        Optional<Rest> rest = Optional.empty();
        for (Increment each : increments.reversed()) {
            if (!each.key.equals(key)) continue;
            // If it has seen the last one, the share is what an earlier delete has left.
            if (seen.covers(each.dot))
                return rest.or(() -> Optional.of(new Rest(BigInteger.ZERO, Optional.empty())));
            if (each.isBase || !ofIncarnation.covers(each.dot)) return Optional.empty();
            sum = sum.add(BigInteger.valueOf(each.amount));
            rest = Optional.of(new Rest(sum, Optional.of(each)));
        }
        return rest.filter(_ -> seen.covers(forgotten));
    }
}
