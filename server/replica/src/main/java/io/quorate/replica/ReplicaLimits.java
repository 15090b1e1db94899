package io.quorate.replica;

import io.quorate.replica.digest.DigestLimits;
import io.quorate.replica.history.HistoryLimits;
import io.quorate.replica.history.HistoryRetention;
import io.quorate.replica.snapshot.SnapshotLimits;

/**
 * Limits on what a replica holds and does.
 *
 * @param requestsMax the limit on client requests that wait or are in flight. Beyond it, clients
 *     are told to come back later, which is better for them than a long queue
 * @param applyEntriesMax the limit on the entries of one store batch, which bounds the time of an
 *     event loop iteration
 * @param applyBytesMax the limit on the payload bytes of one store batch; a single entry may exceed
 *     it
 * @param parkedEntriesMax how many committed entries may wait for a stalled store before the
 *     replica refuses new proposals
 * @param flushBytes after applying this many journal bytes, the replica requests a flush; a restart
 *     replays about this much at most
 * @param journalTailBytes how much of the journal is kept for lagging members. A member that lags
 *     further gets a snapshot. Nothing is kept if no member lags
 * @param snapshots limits on sending and receiving snapshots
 * @param digests how often the replicas compare state hashes and check their data for corruption
 * @param history how much history is retained
 */
public record ReplicaLimits(
        int requestsMax,
        int applyEntriesMax,
        int applyBytesMax,
        int parkedEntriesMax,
        long flushBytes,
        long journalTailBytes,
        SnapshotLimits snapshots,
        DigestLimits digests,
        HistoryLimits history) {

    /** The default of {@link #journalTailBytes}: several seconds of writes at full load. */
    public static final long JOURNAL_TAIL_BYTES_DEFAULT = 128L << 20;

    /** Builds the limits from the parts that an operator can configure; the others are fixed. */
    public static ReplicaLimits of(
            long journalTailBytes,
            SnapshotLimits snapshots,
            DigestLimits digests,
            HistoryRetention retention) {
        HistoryLimits history = HistoryLimits.of(retention);
        return new ReplicaLimits(
                20_000,
                1_024,
                4 << 20,
                8_192,
                64L << 20,
                journalTailBytes,
                snapshots,
                digests,
                history);
    }

    public static ReplicaLimits defaults() {
        var forever = new HistoryRetention.Forever();
        return of(
                JOURNAL_TAIL_BYTES_DEFAULT, SnapshotLimits.defaults(), DigestLimits.NEVER, forever);
    }
}
