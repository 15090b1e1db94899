package io.quorate.cli.verify;

/** The load that a run puts on the cluster. */
public enum Load {
    /** Only the clients' small requests. */
    NORMAL(50),
    /**
     * A {@link OverloadGenerator} besides, and every other write of the {@link BurstClient} is
     * large.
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
