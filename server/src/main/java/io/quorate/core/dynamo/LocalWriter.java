package io.quorate.core.dynamo;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingMessage;

import java.util.Optional;

/** Applies a put or a delete to the coordinator's own row, and enforces the limits on siblings. */
final class LocalWriter {

    /**
     * The most values of one coordinator in a row, for puts without a context. Merges know no such
     * limit, or repair would stop.
     */
    private static final int SIBLINGS_MAX = 16;

    /**
     * The values that the replicas share among them for writes with a context. Each such writer
     * adds at most one, and the next write that has read them all replaces them. The rest of what a
     * row can hold is left for deletes.
     */
    private static final int WRITERS_MAX = RowCodec.SIBLINGS_MAX - 128;

    /** What the replicas share among them, so that their rows still fit a message when merged. */
    private static final int SIBLING_BYTES_MAX = 6 << 20;

    /** A chain of puts beside another sibling adds a run to its context with each put. */
    private static final int CHAIN_RUNS_MAX = 128;

    /**
     * @param row filled, with all siblings. Its context would supersede those that it left out
     * @param context for the writer's next write
     */
    record Written(Dot dot, Row row, DotSet context, int superseded) {}

    private final RingContext ctx;
    private final RowMerger merger;
    private final DotAllocator dotAllocator;
    private final LastWriterWins stamps = new LastWriterWins();

    LocalWriter(RingContext ctx, RowMerger merger, DotAllocator dotAllocator) {
        this.ctx = ctx;
        this.merger = merger;
        this.dotAllocator = dotAllocator;
    }

    /** Gives a write its dot, unless the row is full. */
    Optional<Written> apply(RingMessage.Coordinate write) {
        return dotAllocator.next().flatMap(dot -> apply(write, dot));
    }

    private Optional<Written> apply(RingMessage.Coordinate write, Dot dot) {
        Row before = merger.row(write.key());
        long stamp =
                LastWriterWins.appliesTo(ctx.ring())
                        ? stamps.stamp(ctx.correctedMillis(), before)
                        : 0;
        Row own =
                Row.of(
                        new Sibling(dot, stamp, write.value()),
                        write.context().with(implied(before)));
        Row after = before.merge(own);
        if (write.value().isPresent() && hasTooManySiblings(after, write)) return Optional.empty();
        if (merger.merge(write.key(), after, DotSet.of(dot)) == RowMerger.Result.TOO_LARGE)
            return Optional.empty();
        dotAllocator.markIssued(dot);
        int superseded = before.filter(old -> own.context().covers(old.dot())).values().size();
        return Optional.of(new Written(dot, after, nextContext(own, after), superseded));
    }

    /** The siblings that a write supersedes although its writer has not seen them. */
    private DotSet implied(Row row) {
        if (LastWriterWins.appliesTo(ctx.ring())) return row.dots();
        DotSet deletes = row.filter(Sibling::isDelete).dots();
        return deletes.size() < SIBLINGS_MAX ? DotSet.NONE : deletes;
    }

    /** The values of former replicas count against every coordinator. */
    private boolean hasTooManySiblings(Row row, RingMessage.Coordinate write) {
        Ring ring = ctx.ring();
        int count = 0;
        long bytes = 0;
        for (Sibling value : row.values()) {
            int seat = value.dot().seat();
            if (seat != ctx.seat() && ring.stage(seat).isReplica()) continue;
            count++;
            bytes += value.bytes();
        }
        int copies = ring.settings().copies();
        int countMax = write.hasContext() ? WRITERS_MAX / copies : SIBLINGS_MAX;
        return count > countMax || bytes > SIBLING_BYTES_MAX / copies;
    }

    /** Covers no sibling that the writer has not seen. */
    private static DotSet nextContext(Row own, Row after) {
        if (after.siblings().size() == 1) return after.context();
        return own.context().runCount() <= CHAIN_RUNS_MAX ? own.context() : own.dots();
    }
}
