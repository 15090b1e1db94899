package io.quorate.core.state.table;

import io.quorate.core.command.ClusterVersion.ApplyRules;
import io.quorate.core.command.Limits;

import java.util.Map;
import java.util.TreeMap;

/** How many rows of a table each user owns, so that no user can take all of them. */
public final class UserCounts {

    private final Map<Long, Integer> byUser = new TreeMap<>();
    private int total;

    /**
     * Whether a user may add {@code more} rows to a table. Any user may add rows while the table
     * stays within {@code limit}. Beyond the limit, there is room for {@code reserve} more rows. An
     * addition that uses this reserve must leave at least as many rows free as the user then owns.
     * So no user takes more than half of the remaining room.
     */
    public static boolean admits(long total, long ofUser, long more, long limit, long reserve) {
        return total + more <= limit || ofUser + more <= limit + reserve - total - more;
    }

    boolean admits(long user, int more, int limit, ApplyRules rules) {
        int reserve = rules.include(ApplyRules.OF_VERSION_9) ? Limits.RESERVE_FOR_OTHERS : 0;
        return admits(total, of(user), more, limit, reserve);
    }

    int total() {
        return total;
    }

    int of(long user) {
        return byUser.getOrDefault(user, 0);
    }

    void add(long user) {
        total++;
        byUser.merge(user, 1, Integer::sum);
    }

    void remove(long user) {
        total--;
        byUser.merge(user, -1, Integer::sum);
        byUser.remove(user, 0);
    }
}
