package io.quorate.core.state;

import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.batch.BatchChanges;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.DirectoryTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LastPromotion;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/**
 * Begins a new epoch at the membership entry of a promotion or of a sole survivor. The lost members
 * may have given out revisions, ids and numbers that this state does not know, so they all jump, as
 * after a restore ({@link RestoreEpoch}). The entry has a batch of its own, after which the state
 * is loaded again.
 */
record PromotionEpoch(
        Store store,
        IncrementalDigest digest,
        BatchChanges changes,
        KeyspaceTable keyspaces,
        DirectoryTable directory,
        AccountTable accounts,
        TxnTable txns) {

    /** The least jump of revisions and ids. At 100,000 writes a second, that is more than a day. */
    static final long JUMP_MIN = RestoreEpoch.JUMP_MIN / 10;

    /** A restore of a backup from before several promotions still has to land above them all. */
    private static final long JUMP_MAX = 2 * JUMP_MIN;

    static final int KEYSPACES_JUMP = RestoreEpoch.KEYSPACES_JUMP / 10;

    /** Two sites that are both promoted jump by one of this many distances. */
    private static final int DISTANCES = 100;

    /**
     * @param before the members before the entry, if an entry has ever changed them
     * @param epoch the one that ends
     * @param now the time of the log
     */
    void begin(Entry entry, Optional<Members> before, long epoch, long now, StoreBatch batch) {
        Members members = Members.of(entry);
        // A group that has missed a whole epoch must pass the revisions of that one too.
        long missed = (members.epoch() - epoch - 1) * JUMP_MAX;
        int distance = Math.floorMod(members.voters().first().name().hashCode(), DISTANCES);
        long jump = missed + JUMP_MIN + distance * (JUMP_MAX - JUMP_MIN) / DISTANCES;
        long last = changes.revision();
        changes.skip(jump);
        batch.put(
                ColumnFamily.META,
                RevisionJumps.KEY,
                RevisionJumps.of(store).encodeWith(last, changes.revision()));
        digest.put(batch, RowLayout.EPOCH_KEY, RowLayout.epoch(members.epoch()));

        long idBase = InitialState.idBase(store);
        long skipped = LastPromotion.of(store).idsSkipped() + jump;
        digest.put(
                batch,
                LastPromotion.KEY,
                new LastPromotion(skipped, idBase + skipped + entry.index(), now).encode());
        txns.beginEpoch();
        if (idBase != 0) {
            accounts.expireCopy();
            return;
        }
        accounts.beginEpoch();
        keyspaces.skipNumbers(KEYSPACES_JUMP);
        directory.beginEpoch(members, epoch);
        // Only a promotion moves the votes. A sole survivor's rings wait for the operator.
        if (members.switchovers() > before.map(Members::switchovers).orElse(0L))
            directory.replaceLostRings(members);
    }
}
