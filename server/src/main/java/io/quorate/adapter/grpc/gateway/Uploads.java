package io.quorate.adapter.grpc.gateway;

import io.quorate.adapter.grpc.memory.RequestBudget;

/**
 * Counts the bodies that are still arriving, at all connections. No credential is checked until a
 * body is whole, so together they may take only half of the budget of requests. On the loop.
 */
final class Uploads {

    private final RequestBudget budget;
    private long bytes;

    Uploads(RequestBudget budget) {
        this.budget = budget;
    }

    /** Returns whether they fit. They count nevertheless. */
    boolean add(long more) {
        bytes += more;
        return budget.acquire(more) && bytes <= budget.bytesMax() / 2;
    }

    /** A body is whole. It stays in the budget, until its exchange releases it. */
    void complete(long ofBody) {
        bytes -= ofBody;
    }

    void drop(long ofBody) {
        complete(ofBody);
        budget.release(ofBody);
    }
}
