package io.quorate.client;

import java.util.List;

/**
 * The effect that a membership change, or stopping some members, would have. Lists each consensus
 * group and quorum keyspace, sorted by group number. The check takes no lock, so the result may
 * soon be stale.
 */
public record CheckResult(Header header, List<Impact> impacts) implements CallResult {

    /**
     * The result for one consensus group or quorum keyspace.
     *
     * @param keyspace the keyspace's name. Empty for group 1, whose one result covers all keyspaces
     *     that have no group of their own
     * @param reason a phrase to print after the keyspace's name, such as "has no leader yet"
     */
    public record Impact(int group, String keyspace, boolean safe, String reason) {}

    /** Whether the change is safe for all keyspaces. */
    public boolean safe() {
        return impacts.stream().allMatch(Impact::safe);
    }
}
