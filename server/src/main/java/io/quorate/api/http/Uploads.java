package io.quorate.api.http;

import io.quorate.call.memory.RequestBudget;

/**
 * Counts the bytes of HTTP request bodies that are still arriving, on all connections. Incomplete
 * bodies are limited to half of the node's memory for requests. The reason is that anyone can send
 * them: the node authenticates a request only after its body is complete. Used on the event loop.
 */
final class Uploads {

    private final RequestBudget budget;
    private long bytes;

    Uploads(RequestBudget budget) {
        this.budget = budget;
    }

    /**
     * Adds {@code more} bytes to the count of arriving request bodies. Returns false if that
     * exceeds the upload limit or the limit on request memory. The bytes are counted either way.
     */
    boolean add(long more) {
        bytes += more;
        return budget.acquire(more) && bytes <= budget.bytesMax() / 2;
    }

    /**
     * Stops counting a body toward the upload limit once it has fully arrived. The body still
     * counts toward the limit on request memory.
     */
    void complete(long ofBody) {
        bytes -= ofBody;
    }

    void drop(long ofBody) {
        complete(ofBody);
        budget.release(ofBody);
    }
}
