package io.quorate.client;

import java.util.List;

/**
 * What a change of the members, or the stop of some, would do to the keyspaces. It was true a
 * moment ago, and reserves nothing.
 *
 * @param impacts one for each group and ring, ascending by number
 */
public record CheckResult(Header header, List<Impact> impacts) implements CallResult {

    /**
     * The result for one group or ring.
     *
     * @param keyspace its name; empty for group 1, which stands for all its keyspaces
     * @param reason for people: words that can follow the keyspace's name
     */
    public record Impact(int group, String keyspace, boolean safe, String reason) {}

    /** Whether it is safe for all keyspaces. */
    public boolean safe() {
        return impacts.stream().allMatch(Impact::safe);
    }
}
