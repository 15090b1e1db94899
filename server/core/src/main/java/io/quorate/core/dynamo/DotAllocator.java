package io.quorate.core.dynamo;

import io.quorate.core.causal.Dot;
import io.quorate.core.causal.DotSet;
import io.quorate.core.dynamo.api.NodeClock;

import java.util.Optional;

/**
 * Allocates this replica's write ids (dots). Each restart begins a new series of ids, called an
 * incarnation. The incarnation's number is the wall clock's current second, but always higher than
 * any incarnation on disk. So ids can repeat only if the clock is wrong and the disk has also lost
 * data.
 */
final class DotAllocator {

    /**
     * The start of 2025 in Unix time. A replica's incarnation number is the number of seconds from
     * then to the start of its process. After 2091 that number of seconds is too large, and the
     * incarnation number just grows by one at each restart.
     */
    private static final long FIRST_SECOND = 1_735_689_600;

    private static final long BY_CLOCK_MAX = Dot.INCARNATIONS - (1 << 26);

    private final RingContext ctx;
    private long incarnation;
    private DotSet issued = DotSet.NONE;

    DotAllocator(RingContext ctx) {
        this.ctx = ctx;
    }

    /** The write ids from before this replica's last restart, which it will never issue again. */
    DotSet retiredDots() {
        renew();
        return DotSet.before(ctx.seat(), incarnation);
    }

    /** This replica's next write id; empty if it has used up all of its ids. */
    Optional<Dot> next() {
        renew();
        if (incarnation >= Dot.INCARNATIONS - 1) return Optional.empty();
        return Optional.of(
                issued.isEmpty() ? Dot.first(ctx.seat(), incarnation) : issued.last().next());
    }

    /**
     * Whether this write id can never be issued again, even after a crash. That holds if a restart
     * is sure to pick a higher incarnation number than the id contains. A restart picks a number
     * that is at least the wall clock's seconds, and above the numbers on disk. So either the clock
     * must be past the id's incarnation, or the disk must hold an id of that incarnation.
     */
    boolean isUniqueAfterCrash(Dot dot) {
        return byClock() > dot.incarnation()
                || ctx.buffer.durable().clock().seen().intersects(DotSet.of(dot).gapless());
    }

    private long byClock() {
        return Math.clamp(ctx.time().wallMillis() / 1_000 - FIRST_SECOND, 1, BY_CLOCK_MAX);
    }

    void markIssued(Dot dot) {
        issued = issued.with(dot);
    }

    /**
     * Starts a new incarnation (series of write ids) on first use, or if the version vector no
     * longer matches the ids that this process has issued, as after data loss.
     */
    private void renew() {
        NodeClock clock = ctx.buffer.clock();
        DotSet own = DotSet.ofSeat(ctx.seat());
        DotSet current = own.without(DotSet.before(ctx.seat(), incarnation));
        if (incarnation > 0 && clock.seen().intersect(current).equals(issued)) return;
        DotSet known = clock.seen().with(clock.strays()).with(issued).intersect(own);
        incarnation =
                Math.max(byClock(), known.isEmpty() ? incarnation : known.last().incarnation() + 1);
        issued = DotSet.NONE;
    }
}
