package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.RowCodec;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.ClusterUpdate.Quota;
import io.quorate.core.dynamo.api.Mutation;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.dynamo.api.RingRefusals;
import io.quorate.core.dynamo.api.RingReply;
import io.quorate.core.dynamo.api.RowTotals;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Applies a write to the coordinator's own row, and enforces the limits. */
final class LocalWriter {

    /**
     * The most concurrent values of a key that one coordinator accepts from blind puts (without a
     * causal context). Merges have no such limit, because it would block repair.
     */
    private static final int SIBLINGS_MAX = 16;

    /**
     * The most concurrent values (siblings) that writes with a causal context may give one key.
     * This is 128 fewer than a row can hold, to leave room for tombstones. Each of the N replicas
     * may write 1/N of these values.
     */
    private static final int WRITERS_MAX = RowCodec.SIBLINGS_MAX - 128;

    /**
     * A key's concurrent values have a byte limit. Each of the N replicas may write 1/N of that
     * limit, plus this margin. The margin ensures that a value of the maximum size fits.
     */
    private static final int SIBLING_OVERHEAD_BYTES = 256;

    /**
     * The most ranges of write ids in the causal context that a put returns. If a client keeps
     * overwriting its own value while a concurrent one exists, each put adds a range.
     */
    private static final int CHAIN_RUNS_MAX = 128;

    sealed interface Result {}

    /**
     * A write that was applied locally.
     *
     * @param row the row to replicate. It has all concurrent values, because a replica would treat
     *     a missing value as overwritten
     * @param context the causal context for the writer's next write
     * @param sum the counter's value after an increment
     */
    record Written(Dot dot, Row row, DotSet context, int superseded, OptionalLong sum)
            implements Result {}

    record Rejected(RingReply.Refused why) implements Result {}

    /**
     * A new value or tombstone. {@code replaced} lists the versions that it overwrites besides
     * those in the client's causal context.
     */
    private record Change(Sibling sibling, DotSet replaced, Runnable whenWritten) {
        Change(Sibling sibling, DotSet replaced) {
            this(sibling, replaced, () -> {});
        }
    }

    private final RingContext ctx;
    private final LastWriterWins stamps = new LastWriterWins();
    private final RecentIncrements increments = new RecentIncrements();

    LocalWriter(RingContext ctx) {
        this.ctx = ctx;
    }

    /** Assigns an id to a write and updates the local row. Rejects a write that exceeds a limit. */
    Result apply(RingMessage.Coordinate write) {
        Optional<Dot> next = ctx.dotAllocator.next();
        if (next.isEmpty()) return new Rejected(RingRefusals.SIBLINGS_FULL);
        Dot dot = next.get();
        Row stored = ctx.buffer.row(write.key());
        Row before = ctx.merger.fill(write.key(), stored);
        // Refuse the write if a causal context already covers its new id (dot): the merge would
        // drop it as overwritten.
        if (before.context().covers(dot) || write.observed().context().covers(dot))
            return new Rejected(RingRefusals.FOREIGN_CONTEXT);
        Change change = change(write, dot, before);
        Row own = withChange(write.observed(), change);
        Row after = before.merge(own);
        Optional<RingReply.Refused> refusal = whyRefuse(write, before, after);
        if (refusal.isPresent()) return new Rejected(refusal.get());
        if (ctx.merger.merge(write.key(), stored, after, DotSet.of(dot))
                == RowMerger.Result.TOO_LARGE) return new Rejected(RingRefusals.SIBLINGS_FULL);
        ctx.dotAllocator.markIssued(dot);
        change.whenWritten.run();
        long now = ctx.time().correctedMillis();
        Row replaced = before.filter(it -> own.context().covers(it.dot()) && !it.isExpiredAt(now));
        int superseded = replaced.values().size();
        OptionalLong sum =
                write.mutation() instanceof Mutation.Increment
                        ? OptionalLong.of(Counters.sum(after.values()).longValue())
                        : OptionalLong.empty();
        return new Written(dot, after, nextContext(own, after), superseded, sum);
    }

    private static Row withChange(Row observed, Change change) {
        if (observed.siblings().isEmpty())
            return Row.of(change.sibling, observed.context().with(change.replaced));
        return observed.merge(Row.of(change.sibling, change.replaced));
    }

    private Change change(RingMessage.Coordinate write, Dot dot, Row before) {
        return switch (write.mutation()) {
            case Mutation.Put put -> plain(dot, Optional.of(put.value()), put.ttlMillis(), before);
            case Mutation.Delete _, Mutation.Remove _ ->
                    restOfShare(write, dot, before)
                            .orElseGet(() -> plain(dot, Optional.empty(), 0, before));
            case Mutation.Add add ->
                    new Change(
                            sibling(dot, Optional.of(add.element()), add.ttlMillis(), before),
                            implied(before).with(before.filter(Sets.isOf(add.element())).dots()));
            case Mutation.Increment(long amount) ->
                    increment(write.key(), dot, amount, before.merge(write.observed()));
            case Mutation.Expire _ -> expire(dot, before);
        };
    }

    /** The change for a put, or for a delete if there is no value. */
    private Change plain(Dot dot, Optional<Bytes> value, long ttlMillis, Row before) {
        return new Change(sibling(dot, value, ttlMillis, before), implied(before));
    }

    private Sibling sibling(Dot dot, Optional<Bytes> value, long ttlMillis, Row before) {
        boolean isStamped = LastWriterWins.appliesTo(ctx.ring());
        long stamp = isStamped ? stamps.stamp(ctx.time().correctedMillis(), before) : 0;
        long expiresMillis = ttlMillis == 0 ? 0 : ctx.time().latestMillis() + ttlMillis;
        return new Sibling(dot, stamp, value, expiresMillis);
    }

    /**
     * Handles the delete of a counter, which must remove only the increments that the deleting
     * client had seen. Returns a change that sets this replica's subtotal to the sum of its other
     * increments. Empty if no change is needed, or if this replica no longer remembers them.
     */
    private Optional<Change> restOfShare(RingMessage.Coordinate delete, Dot dot, Row before) {
        if (ctx.ring().settings().conflict() != RingSettings.Conflict.COUNTER)
            return Optional.empty();
        DotSet seen = delete.observed().context();
        DotSet unseen = DotSet.of(dot).gapless().without(seen);
        Row own = before.filter(share -> !share.isDelete() && unseen.covers(share.dot()));
        if (own.siblings().size() != 1) return Optional.empty();
        var rest = increments.unseenBy(delete.key(), own.siblings().getFirst().dot(), seen);
        if (rest.isEmpty()) return Optional.empty();
        var share = new Sibling(dot, 0, rest.get().sum().map(Counters::share));
        DotSet replaced = implied(before).with(own.dots());
        return Optional.of(new Change(share, replaced, rest.get().whenWritten()));
    }

    private Change increment(Bytes key, Dot dot, long amount, Row known) {
        DotSet takenOver = Counters.takenOverBy(dot, ctx.ring(), ctx.buffer.clock().seen());
        Row own = known.filter(share -> takenOver.covers(share.dot()));
        Bytes share = Counters.share(Counters.sum(own.values()).add(BigInteger.valueOf(amount)));
        return new Change(
                new Sibling(dot, 0, Optional.of(share)),
                implied(known).with(own.dots()),
                () -> increments.add(key, dot, amount, own.filter(old -> !old.isDelete()).dots()));
    }

    /**
     * Builds the tombstone for a key's expired values. Under last-writer-wins, the tombstone's
     * timestamp is just below the timestamp of the newest expired write. So the tombstone hides the
     * values that the expired write overwrote, but loses to any later write.
     */
    private Change expire(Dot dot, Row before) {
        Row expired = before.filter(value -> value.isExpiredAt(ctx.time().earliestMillis()));
        if (!LastWriterWins.appliesTo(ctx.ring()))
            return new Change(
                    new Sibling(dot, 0, Optional.empty()), implied(before).with(expired.dots()));
        Sibling last = LastWriterWins.last(expired.siblings());
        return new Change(
                new Sibling(dot, Math.max(0, last.stamp() - 1), Optional.empty()),
                LastWriterWins.upTo(last, before).dots());
    }

    private Optional<RingReply.Refused> whyRefuse(
            RingMessage.Coordinate write, Row before, Row after) {
        return switch (write.mutation()) {
            case Mutation.Delete _, Mutation.Remove _, Mutation.Expire _ -> Optional.empty();
            case Mutation.Put _ when hasTooManySiblings(after, write) ->
                    Optional.of(RingRefusals.SIBLINGS_FULL);
            case Mutation.Add _ when Sets.isOverfilled(before, after) -> Optional.of(Sets.FULL);
            case Mutation.Increment _ when Counters.sum(after.values()).bitLength() >= Long.SIZE ->
                    Optional.of(RingRefusals.OVERFLOW);
            case Mutation.Increment _
                    when after.values().size() > Math.max(WRITERS_MAX, before.values().size()) ->
                    Optional.of(RingRefusals.SIBLINGS_FULL);
            case Mutation.Put _, Mutation.Add _, Mutation.Increment _ ->
                    exceedsQuota(write.key(), before, after)
                            ? Optional.of(RingRefusals.KEYSPACE_FULL)
                            : Optional.empty();
        };
    }

    /**
     * Checks the quota against this replica's rows only. The check is approximate: others may
     * accept writes meanwhile, and merges ignore quotas.
     */
    private boolean exceedsQuota(Bytes key, Row before, Row after) {
        if (ctx.quota.equals(Quota.NONE)) return false;
        RowTotals now = ctx.buffer.metadata().totals();
        RowTotals then = now.plus(RowTotals.of(key, after)).minus(RowTotals.of(key, before));
        return ctx.quota.isExceeded(now, then);
    }

    /**
     * The versions that a write replaces even if its client has not read them. Under
     * last-writer-wins, a write replaces all versions. In other modes it replaces only the key's
     * tombstones, and only once their number has reached the sibling limit.
     */
    private DotSet implied(Row row) {
        if (LastWriterWins.appliesTo(ctx.ring())) return row.dots();
        DotSet deletes = row.filter(Sibling::isDelete).dots();
        return deletes.size() < SIBLINGS_MAX ? DotSet.NONE : deletes;
    }

    /**
     * Whether this replica has exceeded its share of a key's concurrent values, by count or size.
     * Each of the N replicas has a share of 1/N of the key's limits. This replica is charged for
     * the values that it wrote, for those that removed replicas wrote, and for whatever other
     * replicas wrote beyond their shares. Such an excess can arise because shares shrink when N
     * grows.
     */
    private boolean hasTooManySiblings(Row row, RingMessage.Coordinate write) {
        Ring ring = ctx.ring();
        int copies = Math.min(ring.settings().copies(), RingSettings.COPIES_MAX);
        int countShare = WRITERS_MAX / copies;
        int bytesShare = RingSettings.SIBLING_BYTES_MAX / copies + SIBLING_OVERHEAD_BYTES;
        List<Sibling> values = row.values();
        int count = 0;
        long bytes = 0;
        for (int next = 0; next < values.size(); ) {
            int first = next;
            int seat = values.get(first).dot().seat();
            long held = 0;
            while (next < values.size() && values.get(next).dot().seat() == seat)
                held += values.get(next++).bytes();
            boolean hasOwnShare = seat != ctx.seat() && ring.stage(seat).isReplica();
            count += Math.max(0, next - first - (hasOwnShare ? countShare : 0));
            bytes += Math.max(0, held - (hasOwnShare ? bytesShare : 0));
        }
        return count > (write.hasContext() ? countShare : SIBLINGS_MAX) || bytes > bytesShare;
    }

    /** The causal context for the client's next write. It omits values the client has not seen. */
    private static DotSet nextContext(Row own, Row after) {
        if (after.siblings().size() == 1) return after.context();
        return own.context().runCount() <= CHAIN_RUNS_MAX ? own.context() : own.dots();
    }
}
