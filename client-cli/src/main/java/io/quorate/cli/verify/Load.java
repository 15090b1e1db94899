package io.quorate.cli.verify;

/** The load that a run puts on the cluster. */
public enum Load {
    /** Only the small requests of the workload's clients. */
    NORMAL(50),
    /**
     * Overloads the cluster: an {@link OverloadGenerator} sends large transactions, and half of the
     * writes that {@link BurstClient} sends have large values.
     */
    OVERLOAD(2);

    private final int singleRequests;

    Load(int singleRequests) {
        this.singleRequests = singleRequests;
    }

    /**
     * How many ordinary requests a client sends between two special scenarios, such as a burst of
     * writes or taking the lock.
     */
    int singleRequests() {
        return singleRequests;
    }
}
