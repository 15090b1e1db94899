package io.quorate.client;

/** Whether a client batches puts, deletes, transactions and gets. This affects only speed. */
public enum Batching {
    /**
     * Sends each call by itself while few are outstanding, which is fastest. Otherwise sends
     * waiting calls together as a batch on a stream, which costs least.
     */
    BY_LOAD,
    /** Always sends calls in batches on a stream. */
    ALWAYS,
    /** Always sends each call by itself. */
    NEVER;

    /** With this many calls outstanding, {@code BY_LOAD} batches new calls on a stream. */
    private static final int ALONE_MAX = 16;

    boolean isWorthwhile(int outstanding) {
        return switch (this) {
            case BY_LOAD -> outstanding >= ALONE_MAX;
            case ALWAYS -> true;
            case NEVER -> false;
        };
    }
}
