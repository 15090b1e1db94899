package io.quorate.client;

import java.util.List;

/**
 * How a membership change, or stopping some members, would affect the keyspaces. The result was
 * true a moment ago, and reserves nothing.
 *
 * @param impacts one for each group and ring, ascending by number
 */
public record CheckResult(Header header, List<Impact> impacts) implements CallResult {

    /**
     * The result for one group or ring.
     *
     * @param keyspace its name; empty for group 1, which stands for all its keyspaces
     * @param reason human-readable text, worded to follow the keyspace's name
     */
    public record Impact(int group, String keyspace, boolean safe, String reason) {}

    /** Whether the change is safe for all keyspaces. */
    public boolean safe() {
        return impacts.stream().allMatch(Impact::safe);
    }
}
