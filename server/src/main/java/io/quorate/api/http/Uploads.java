package io.quorate.api.http;

import io.quorate.call.memory.RequestBudget;

/**
 * Counts the bytes of request bodies still arriving, on all connections. No credential is checked
 * until a body is complete, so together they may take only half of the request budget. Used on the
 * event loop.
 */
final class Uploads {

    private final RequestBudget budget;
    private long bytes;

    Uploads(RequestBudget budget) {
        this.budget = budget;
    }

    /** Charges more bytes, and returns whether they fit. They are charged either way. */
    boolean add(long more) {
        bytes += more;
        return budget.acquire(more) && bytes <= budget.bytesMax() / 2;
    }

    /** Marks a body as complete. It stays in the request budget until its exchange ends. */
    void complete(long ofBody) {
        bytes -= ofBody;
    }

    void drop(long ofBody) {
        complete(ofBody);
        budget.release(ofBody);
    }
}
