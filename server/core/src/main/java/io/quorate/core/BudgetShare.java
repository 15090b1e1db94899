package io.quorate.core;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * One group's share of a node-wide budget, such as a memory limit. If only one group is busy, it
 * may use the whole budget. One event loop owns all shares of a budget, but any thread may call
 * {@link #newShare}.
 */
public final class BudgetShare {

    /** Each group may always use 1/256 of the budget, even if the others have used it up. */
    private static final int GUARANTEED_DIVISOR = 256;

    private static final class Budget {
        private final long max;
        private final Set<BudgetShare> holders = new LinkedHashSet<>();
        private long held;

        Budget(long max) {
            this.max = max;
        }
    }

    private final Budget budget;
    private long held;

    private BudgetShare(Budget budget) {
        this.budget = budget;
    }

    /** Creates a budget, and returns its first share. */
    public static BudgetShare of(long max) {
        return new BudgetShare(new Budget(max));
    }

    /**
     * The most that {@code shares} shares can hold together, given a budget of {@code max}. It can
     * exceed {@code max}: one share may fill the budget, and each other still gets its minimum.
     */
    public static long heldMax(long max, int shares) {
        return shares == 0 ? 0 : max + (shares - 1) * (max / GUARANTEED_DIVISOR);
    }

    /** Creates another share of the same budget, which holds nothing yet. */
    public BudgetShare newShare() {
        return new BudgetShare(budget);
    }

    /** Sets how much of the budget this share's group uses. A group that stops must set 0. */
    public void hold(long amount) {
        if (held == 0 && amount > 0) budget.holders.add(this);
        if (held > 0 && amount == 0) budget.holders.remove(this);
        budget.held += amount - held;
        held = amount;
    }

    /**
     * The most that this share may hold: the part of the budget that other shares do not hold, but
     * at least a guaranteed minimum.
     */
    public long capacity() {
        return Math.max(budget.max - (budget.held - held), budget.max / GUARANTEED_DIVISOR);
    }

    /**
     * How many of its current bytes a group's cache may keep. If the budget is exceeded, the
     * largest caches shrink to a common size (max-min fairness). It does not matter which cache
     * filled up first.
     */
    public long retainLimit() {
        if (budget.held <= budget.max) return held;
        long level = -1;
        for (long next = 0; next > level; next = fairShareAbove(level)) level = next;
        return Math.min(held, level);
    }

    /**
     * One step of max-min fairness: shares of at most {@code level} keep what they hold, and the
     * larger ones split the rest of the budget equally. Returns what each larger one gets.
     */
    private long fairShareAbove(long level) {
        long left = budget.max;
        int above = 0;
        for (BudgetShare holder : budget.holders) {
            if (holder.held > level) above++;
            else left -= holder.held;
        }
        return left / above;
    }
}
