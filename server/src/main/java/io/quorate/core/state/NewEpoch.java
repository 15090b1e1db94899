package io.quorate.core.state;

import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

/**
 * The start of a new history, after a restore, a site promotion or recovery from a lost majority
 * ({@code --sole-survivor}). The old history may have issued revisions, ids and numbers that this
 * state does not know, and clients may still present them. So the epoch grows, which ends sessions,
 * and all those counters jump ahead. {@link RestoreEpoch} and {@link PromotionEpoch} add the steps
 * specific to each case.
 *
 * @param number the number of the new epoch
 * @param jump how far revisions, and the ids of leases and clients, jump
 * @param keyspacesJump how far keyspace ids jump. They have only 31 bits
 */
public record NewEpoch(long number, long jump, int keyspacesJump) {

    /** The smallest revision jump of a restore: eleven days at 100,000 writes a second. */
    static final long RESTORE_JUMP_MIN = 100_000_000_000L;

    /**
     * The smallest revision jump of a failover. It is small enough that a restore's jump exceeds
     * those of several failovers together.
     */
    static final long FAILOVER_JUMP_MIN = RESTORE_JUMP_MIN / 10;

    private static final long FAILOVER_JUMP_MAX = 2 * FAILOVER_JUMP_MIN;

    static final int RESTORE_KEYSPACES_JUMP = 1_000_000;
    static final int FAILOVER_KEYSPACES_JUMP = RESTORE_KEYSPACES_JUMP / 10;

    /**
     * How many different jump distances there are, so that two restores of one backup, or two
     * promoted sites, are unlikely to collide. Even after a thousand restores, JSON can represent
     * the numbers exactly.
     */
    public static final int DISTANCES = 100;

    /**
     * The epoch after a restore.
     *
     * @param clusterId the new cluster's id, which is effectively random, and the same on all its
     *     members
     */
    static NewEpoch ofRestore(long ended, long clusterId) {
        long jump = RESTORE_JUMP_MIN * (1 + Long.remainderUnsigned(clusterId, DISTANCES));
        return new NewEpoch(ended + 1, jump, RESTORE_KEYSPACES_JUMP);
    }

    /**
     * The epoch after a failover.
     *
     * @param members the promoted site, or the one member left by recovery from a lost majority
     */
    static NewEpoch ofFailover(long ended, Members members) {
        // A group that missed whole epochs must also jump past their revisions.
        long missed = (members.epoch() - ended - 1) * FAILOVER_JUMP_MAX;
        int distance = Math.floorMod(members.voters().first().name().hashCode(), DISTANCES);
        long spread = distance * (FAILOVER_JUMP_MAX - FAILOVER_JUMP_MIN) / DISTANCES;
        return new NewEpoch(
                members.epoch(), missed + FAILOVER_JUMP_MIN + spread, FAILOVER_KEYSPACES_JUMP);
    }

    /** Stores the epoch and its skipped revisions, at which reads and watches are refused. */
    void write(long lastRevision, Store store, IncrementalDigest digest, StoreBatch batch) {
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.eightBytes(number));
        batch.put(
                ColumnFamily.META,
                RevisionJumps.KEY,
                RevisionJumps.of(store).encodeWith(lastRevision, lastRevision + jump));
    }
}
