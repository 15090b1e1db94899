package io.quorate.core.state;

import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The start of a new history after a restore, a site promotion or recovery from a lost majority
 * ({@code --sole-survivor}). Clients may still hold revisions and ids that were issued by lost
 * writes. So those counters jump ahead, and the epoch grows, which ends sessions. {@link
 * RestoreEpoch} and {@link PromotionEpoch} add the steps specific to each case.
 *
 * @param number the number of the new epoch
 * @param jump how far revisions, and the ids of leases and clients, jump
 * @param keyspacesJump how far keyspace ids jump. They have only 31 bits
 */
public record NewEpoch(long number, long jump, int keyspacesJump) {

    /**
     * The least that a restore adds to the revision, to avoid reusing revisions issued after the
     * backup. It equals eleven days of 100,000 writes a second.
     */
    static final long RESTORE_JUMP_MIN = 100_000_000_000L;

    /**
     * A failover advances the revision by at least this much. It is a tenth of a restore's minimum
     * jump. So a restored cluster does not reuse the old cluster's revisions, even if the old
     * cluster had several failovers after the backup.
     */
    static final long FAILOVER_JUMP_MIN = RESTORE_JUMP_MIN / 10;

    private static final long FAILOVER_JUMP_MAX = 2 * FAILOVER_JUMP_MIN;

    static final int RESTORE_KEYSPACES_JUMP = 1_000_000;
    static final int FAILOVER_KEYSPACES_JUMP = RESTORE_KEYSPACES_JUMP / 10;

    /**
     * The number of possible sizes of the revision jump at the start of a new epoch. Varying the
     * size makes it unlikely that two restores of one backup, or two promoted sites, use the same
     * revisions. More sizes would mean larger jumps. With this many, revisions still fit exactly in
     * a JSON number after a thousand restores.
     */
    public static final int DISTANCES = 100;

    /**
     * The epoch that follows {@code ended} when a backup is restored. Revisions jump ahead in each
     * new epoch.
     *
     * @param clusterId the new cluster's id, which determines the size of the jump. The id is
     *     effectively random, and the same on all members
     */
    static NewEpoch ofRestore(long ended, long clusterId) {
        long jump = RESTORE_JUMP_MIN * (1 + Long.remainderUnsigned(clusterId, DISTANCES));
        return new NewEpoch(ended + 1, jump, RESTORE_KEYSPACES_JUMP);
    }

    /**
     * The epoch that a disaster failover begins. Revisions jump ahead in each new epoch.
     *
     * @param members the promoted site's members, or the one member left after a majority was lost
     */
    static NewEpoch ofFailover(long ended, Members members) {
        // This group may have missed earlier failovers, each of which skipped revision numbers. To
        // get past them, add the largest possible jump for each missed failover.
        long missed = (members.epoch() - ended - 1) * FAILOVER_JUMP_MAX;
        int distance = Math.floorMod(members.voters().first().name().hashCode(), DISTANCES);
        long spread = distance * (FAILOVER_JUMP_MAX - FAILOVER_JUMP_MIN) / DISTANCES;
        return new NewEpoch(
                members.epoch(), missed + FAILOVER_JUMP_MIN + spread, FAILOVER_KEYSPACES_JUMP);
    }

    /**
     * This epoch of a restore, with a jump that also leads above a floor. At least half of the
     * shortest jump is left above the floor, and different restores still end at different
     * revisions.
     */
    NewEpoch above(long floor, long lastRevision) {
        long more = Math.max(0, floor - RESTORE_JUMP_MIN / 2 - lastRevision);
        return new NewEpoch(number, jump + more, keyspacesJump);
    }

    /** Stores the new epoch and the range of skipped revisions, which can never be read. */
    void write(long lastRevision, Store store, IncrementalDigest digest, StoreBatch batch) {
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.eightBytes(number));
        batch.put(
                ColumnFamily.META,
                RevisionJumps.KEY,
                RevisionJumps.of(store).encodeWith(lastRevision, lastRevision + jump));
    }
}
