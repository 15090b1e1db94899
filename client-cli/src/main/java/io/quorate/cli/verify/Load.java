package io.quorate.cli.verify;

/** The load that a run puts on the cluster. */
public enum Load {
    /** Only the small requests of the workload's clients. */
    NORMAL(50),
    /** Adds an {@link OverloadGenerator}, and makes half the {@link BurstClient} writes large. */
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
