package io.quorate.client;

import java.util.List;

/**
 * How the replicas of a quorum keyspace compare after a repair. Those {@code behind} still lack
 * writes or have different rows; the {@code silent} ones did not answer.
 */
public record RepairResult(
        Header header, List<String> replicas, List<String> behind, List<String> silent)
        implements CallResult {

    /** Whether each replica has every write that any of them had when the repair began. */
    public boolean agree() {
        return behind.isEmpty() && silent.isEmpty();
    }
}
