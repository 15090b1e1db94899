package io.quorate.cli.verify;

/** The load that a run puts on the cluster. */
public enum Load {
    /** Only the small requests of the workload's clients. */
    NORMAL(50),
    /**
     * Adds an {@link OverloadGenerator}, and makes every other write of {@link BurstClient} large.
     */
    OVERLOAD(2);

    private final int singleRequests;

    Load(int singleRequests) {
        this.singleRequests = singleRequests;
    }

    /** How many single requests a client makes before it sends a burst or takes the lock. */
    int singleRequests() {
        return singleRequests;
    }
}
