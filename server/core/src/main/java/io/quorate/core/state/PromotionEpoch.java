package io.quorate.core.state;

import io.quorate.core.command.ClusterVersion;
import io.quorate.core.directory.PlacementRules;
import io.quorate.core.engine.Entry;
import io.quorate.core.engine.Members;
import io.quorate.core.state.batch.BatchChanges;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.ClusterVersionTable;
import io.quorate.core.state.table.DirectoryTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LastPromotion;
import io.quorate.core.state.table.RevisionMarkTable;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/**
 * Begins a {@link NewEpoch} after a standby site's promotion or a recovery from a lost majority.
 * Both write a membership entry, and the epoch begins when that entry is applied. The entry gets a
 * batch of its own, and then the state is reloaded from the store.
 */
record PromotionEpoch(
        Store store,
        IncrementalDigest digest,
        BatchChanges changes,
        KeyspaceTable keyspaces,
        DirectoryTable directory,
        RevisionMarkTable marks,
        AccountTable accounts,
        TxnTable txns,
        ClusterVersionTable version) {

    /**
     * Starts the next epoch, when the log entry that promotes a standby site is applied.
     *
     * @param before the members before that entry; empty if no entry has ever changed them
     * @param epoch the number of the epoch that ends; it rises at each restore or promotion
     * @param now the time of the clock that the log replicates
     */
    void begin(Entry entry, Optional<Members> before, long epoch, long now, StoreBatch batch) {
        Members members = Members.of(entry);
        NewEpoch next = NewEpoch.ofFailover(epoch, members);
        next.write(changes.revision(), store, digest, batch);
        changes.skip(next.jump());

        long idBase = InitialState.idBase(store);
        long skipped = LastPromotion.of(store).idsSkipped() + next.jump();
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
        keyspaces.skipNumbers(next.keyspacesJump());
        marks.beginEpoch(changes.revision(), next.jump());
        directory.update(it -> it.inNextEpoch(members, epoch));
        // Recreate the quorum keyspaces that lost all replicas, but only if a standby site was
        // promoted. After a recovery from a lost majority, that is left to the operator.
        if (members.switchovers() <= before.map(Members::switchovers).orElse(0L)) return;
        boolean keepsJoining = version.now() >= ClusterVersion.WITH_SAFE_RECOVERY;
        directory.update(it -> it.withoutLostRings(members, keepsJoining));
        directory.update(
                it -> PlacementRules.promoted(it, members, before.orElse(members).voters().size()));
    }
}
