package io.quorate.core.state;

import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The beginning of a new history, after a restore, a promotion or {@code --sole-survivor}. The old
 * history may have given out revisions, ids and numbers that the state does not know, and clients
 * may come back with them. So the epoch grows, which ends sessions, and all those numbers jump.
 * {@link RestoreEpoch} and {@link PromotionEpoch} add what only their way needs.
 *
 * @param number that of the new epoch
 * @param jump how far revisions, and the ids of leases and clients, jump
 * @param keyspacesJump how far the numbers of keyspaces jump. They have only 31 bits
 */
public record NewEpoch(long number, long jump, int keyspacesJump) {

    /** The least jump of a restore. At 100,000 writes a second, that is eleven days. */
    static final long RESTORE_JUMP_MIN = 100_000_000_000L;

    /** A restore of a backup from before several failovers still has to land above them all. */
    static final long FAILOVER_JUMP_MIN = RESTORE_JUMP_MIN / 10;

    private static final long FAILOVER_JUMP_MAX = 2 * FAILOVER_JUMP_MIN;

    static final int RESTORE_KEYSPACES_JUMP = 1_000_000;
    static final int FAILOVER_KEYSPACES_JUMP = RESTORE_KEYSPACES_JUMP / 10;

    /**
     * One backup may be restored twice, and two sites may both be promoted. So each jumps by one of
     * this many distances. Even after a thousand restores, JSON can represent the numbers exactly.
     */
    public static final int DISTANCES = 100;

    /**
     * @param clusterId the new cluster's id, which is as good as random, and the same on all its
     *     members
     */
    static NewEpoch ofRestore(long ended, long clusterId) {
        long jump = RESTORE_JUMP_MIN * (1 + Long.remainderUnsigned(clusterId, DISTANCES));
        return new NewEpoch(ended + 1, jump, RESTORE_KEYSPACES_JUMP);
    }

    /**
     * @param members the promoted site, or the sole survivor
     */
    static NewEpoch ofFailover(long ended, Members members) {
        // A group that has missed a whole epoch must pass the revisions of that one too.
        long missed = (members.epoch() - ended - 1) * FAILOVER_JUMP_MAX;
        int distance = Math.floorMod(members.voters().first().name().hashCode(), DISTANCES);
        long spread = distance * (FAILOVER_JUMP_MAX - FAILOVER_JUMP_MIN) / DISTANCES;
        return new NewEpoch(
                members.epoch(), missed + FAILOVER_JUMP_MIN + spread, FAILOVER_KEYSPACES_JUMP);
    }

    /**
     * Records the epoch and the revisions that it skips, at which reads and watches are refused.
     */
    void write(long lastRevision, Store store, IncrementalDigest digest, StoreBatch batch) {
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.epoch(number));
        batch.put(
                ColumnFamily.META,
                RevisionJumps.KEY,
                RevisionJumps.of(store).encodeWith(lastRevision, lastRevision + jump));
    }
}
