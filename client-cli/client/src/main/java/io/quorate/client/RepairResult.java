package io.quorate.client;

import java.util.List;

/**
 * How the replicas of a quorum keyspace compare after a repair.
 *
 * @param behind the replicas that still lack writes, or whose rows differ
 * @param silent the replicas that did not answer
 */
public record RepairResult(
        Header header, List<String> replicas, List<String> behind, List<String> silent)
        implements CallResult {

    /** Whether each replica has every write that any of them had when the repair began. */
    public boolean agree() {
        return behind.isEmpty() && silent.isEmpty();
    }
}
