package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.access.AccountCodec;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.LogId;
import io.quorate.core.engine.Members;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.table.AccountTable;
import io.quorate.core.state.table.ClientTable;
import io.quorate.core.state.table.CorruptionCheckTable;
import io.quorate.core.state.table.DirectoryTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LineageTable;
import io.quorate.core.state.txn.TxnRows;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.Optional;

/**
 * Turns the state from a backup into the state of a new cluster, by beginning a {@link NewEpoch}.
 * The revision and the log index both jump ahead, identically on every member.
 *
 * <p>The new state has no members and no digest reports. Clients' exactly-once registrations are
 * dropped, because the clients may have received responses for writes that the backup lacks. Open
 * transactions across groups are dropped, with their prepared parts.
 */
final class RestoreEpoch {

    private static final int ROWS_PER_BATCH = 10_000;

    private final Store store;
    private final IncrementalDigest digest;
    private final StoreBatch batch;
    private final long clusterId;
    private final Members founders;
    private final long floor;

    RestoreEpoch(Store store, long clusterId, Members founders, long floor) {
        this.floor = floor;
        this.founders = founders;
        this.clusterId = clusterId;
        this.store = store;
        this.digest = new IncrementalDigest(store);
        this.batch = store.batch();
    }

    /**
     * Turns the restored state into that of a new cluster, in a new epoch (restore generation).
     *
     * @return false if the store cannot accept the writes. The epoch is then unchanged, but the
     *     client registrations may already be deleted
     */
    boolean begin() {
        return removeClientsAndTxns() && UnfinishedDeletion.remove(store) && write(this::beginRows);
    }

    private boolean removeClientsAndTxns() {
        try (StoreView view = store.view()) {
            return deleteRows(view, ClientTable.CLIENT)
                    && deleteRows(view, ClientTable.OUTCOME)
                    && deleteRows(view, TxnRows.LETTER);
        }
    }

    private boolean deleteRows(StoreView view, char letter) {
        Bytes end = RowLayout.prefix(letter + 1);
        try (StoreCursor rows = view.cursor(ColumnFamily.META, RowLayout.prefix(letter), end)) {
            while (rows.isValid()) {
                if (!write(() -> deleteSome(rows))) return false;
            }
            return true;
        }
    }

    private void deleteSome(StoreCursor rows) {
        for (int i = 0; i < ROWS_PER_BATCH && rows.isValid(); i++, rows.next()) {
            digest.delete(batch, rows.key());
        }
    }

    private void beginRows() {
        CorruptionCheckTable.clear(batch);
        digest.delete(batch, RowLayout.MEMBERS_KEY);
        NewEpoch next = NewEpoch.ofRestore(RowLayout.epoch(store), clusterId);
        RowLayout.Applied saved = RowLayout.Applied.of(store);
        NewEpoch ofRevisions = next.above(floor, saved.revision());
        ofRevisions.write(saved.revision(), store, digest, batch);
        store.meta(DirectoryTable.KEY)
                .map(row -> Directory.decode(row).restored(clusterId, founders).encode())
                .ifPresent(row -> digest.put(batch, DirectoryTable.KEY, row));
        restoreAccounts();
        var lineage = new LineageTable(store, digest);
        lineage.beginAfterRestore(saved.revision());
        lineage.write(batch);
        var keyspaces = new KeyspaceTable(store, digest);
        keyspaces.skipNumbers(next.keyspacesJump());
        keyspaces.write(batch);

        var last = new LogId(saved.id().term(), saved.id().index() + next.jump());
        new RowLayout.Applied(last, saved.revision() + ofRevisions.jump()).write(batch);
    }

    /**
     * Restores the users and roles only in group 1, which owns them. Other groups drop their copy:
     * if they were backed up after group 1, it may be newer than the original.
     */
    private void restoreAccounts() {
        Optional<Bytes> row = store.meta(AccountTable.KEY);
        if (row.isEmpty()) return;
        digest.set(
                batch,
                AccountTable.KEY,
                row.filter(_ -> InitialState.idBase(store) == 0)
                        .map(its -> AccountCodec.encode(AccountCodec.decode(its).restored())));
    }

    /** Writes one batch. If the store is busy, waits for a flush and tries once more. */
    private boolean write(Runnable changes) {
        batch.clear();
        digest.begin();
        changes.run();
        digest.write(batch);
        boolean isWritten = store.write(batch) || (store.flush() && store.write(batch));
        if (isWritten) digest.commit();
        return isWritten;
    }
}
