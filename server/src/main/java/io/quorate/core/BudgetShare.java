package io.quorate.core;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * One group's share of a node-wide budget, such as a memory limit. If only one group is busy, it
 * may use the whole budget. One event loop owns all shares of a budget, but any thread may call
 * {@link #newShare}.
 */
public final class BudgetShare {

    /** Each share is guaranteed the budget divided by this, even if the budget is used up. */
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

    /** The most that this many shares can hold together, given each one's guaranteed minimum. */
    public static long heldMax(long max, int shares) {
        return shares == 0 ? 0 : max + (shares - 1) * (max / GUARANTEED_DIVISOR);
    }

    /** An empty share of the same budget. */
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

    /** The limit for memory that cannot be evicted: what the other shares have left. */
    public long capacity() {
        return Math.max(budget.max - (budget.held - held), budget.max / GUARANTEED_DIVISOR);
    }

    /**
     * How much of its current holding a cache may keep. If the budget is exceeded, the largest
     * shares shrink to a common level (max-min fairness), so the group that came first has no
     * advantage.
     */
    public long retainLimit() {
        if (budget.held <= budget.max) return held;
        long level = -1;
        for (long next = 0; next > level; next = fairShareAbove(level)) level = next;
        return Math.min(held, level);
    }

    /**
     * What each share that holds more than {@code level} gets if the smaller shares keep what they
     * hold, and the remaining budget is split equally.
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
