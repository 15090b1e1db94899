package io.quorate.simulation;

import io.quorate.replica.standby.StandbyConfig;

import java.util.List;
import java.util.SplittableRandom;

/**
 * The two sites of a run.
 *
 * @param voters how many first members are in the first site
 * @param learners how many are in the second. Later members go to both in turn
 * @param hasGoodClocks whether lags and leases can be checked
 * @param timeoutNanos the standby timeout; 0 if it is off
 */
public record StandbyPlan(
        int voters,
        int learners,
        boolean endsWithPromotion,
        boolean hasGoodClocks,
        long timeoutNanos) {

    /** Between two heartbeats. It is as much shorter than in production as the runs are. */
    public static final long PERIOD_NANOS = 100_000_000;

    public static final List<String> SITES = List.of("east", "west");

    static StandbyPlan draw(SplittableRandom random, int groups, boolean hasGoodClocks) {
        boolean isSmall = groups == 1 && random.nextBoolean();
        boolean endsWithPromotion = random.nextInt(3) > 0;
        // The last phase of other runs heals only a majority of the voters.
        boolean hasTimeout = endsWithPromotion && hasGoodClocks && random.nextInt(4) > 0;
        return new StandbyPlan(
                isSmall ? random.nextInt(1, 4) : 3,
                isSmall ? random.nextInt(1, 4) : 3,
                endsWithPromotion,
                hasGoodClocks,
                hasTimeout
                        ? PERIOD_NANOS * (StandbyConfig.TIMEOUT_PERIODS_MIN + random.nextInt(8))
                        : 0);
    }

    StandbyPlan withSizes(int first, int second) {
        return new StandbyPlan(first, second, endsWithPromotion, hasGoodClocks, timeoutNanos);
    }

    public String siteOf(int host) {
        if (host < voters + learners) return SITES.get(host < voters ? 0 : 1);
        return SITES.get(host % 2);
    }
}
