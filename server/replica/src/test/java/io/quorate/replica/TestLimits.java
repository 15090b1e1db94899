package io.quorate.replica;

import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.snapshot.SnapshotLimits;

/** Variants of a replica's limits. */
final class TestLimits {

    private TestLimits() {}

    /** The default limits with other bounds on requests, batches and flushes. */
    static ReplicaLimits bounded(
            int requestsMax,
            int applyEntriesMax,
            int applyBytesMax,
            int parkedEntriesMax,
            long flushBytes) {
        ReplicaLimits usual = ReplicaLimits.defaults();
        return new ReplicaLimits(
                requestsMax,
                applyEntriesMax,
                applyBytesMax,
                parkedEntriesMax,
                flushBytes,
                usual.journalTailBytes(),
                usual.snapshots(),
                usual.digests(),
                usual.history());
    }

    static ReplicaLimits with(ReplicaLimits base, long tailBytes, SnapshotLimits snapshots) {
        return with(base, tailBytes, snapshots, base.digests());
    }

    static ReplicaLimits with(ReplicaLimits base, DigestLimits digests) {
        return with(base, base.journalTailBytes(), base.snapshots(), digests);
    }

    static ReplicaLimits with(
            ReplicaLimits base, long tailBytes, SnapshotLimits snapshots, DigestLimits digests) {
        return new ReplicaLimits(
                base.requestsMax(),
                base.applyEntriesMax(),
                base.applyBytesMax(),
                base.parkedEntriesMax(),
                base.flushBytes(),
                tailBytes,
                snapshots,
                digests,
                base.history());
    }
}
