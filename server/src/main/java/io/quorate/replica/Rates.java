package io.quorate.replica;

import io.quorate.replica.snapshot.ByteRate;

/** How fast a node's replicas together send snapshots and scrub their stores. */
public record Rates(ByteRate snapshots, ByteRate scrubs) {

    /** For the first replica of a node. */
    public static Rates of(Limits limits) {
        return new Rates(limits.snapshots().newRate(), limits.digests().newScrubRate());
    }

    /** For another replica of the same node. */
    public Rates another() {
        return new Rates(snapshots.another(), scrubs.another());
    }
}
