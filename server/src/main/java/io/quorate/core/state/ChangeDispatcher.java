package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.batch.WatchEventBuffer;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LeaseTable;

import java.util.Optional;

/**
 * Dispatches changes of keys to everything that depends on them: the digest, leases, keyspaces and
 * watches.
 */
record ChangeDispatcher(
        IncrementalDigest digest,
        LeaseTable leases,
        KeyspaceTable keyspaces,
        WatchEventBuffer events)
        implements EntryChanges.Listener {

    @Override
    public void changed(EntryChanges.Change change) {
        digest.changed(change.row(), change.live(), change.left());
        leases.moved(change.row(), change.leaseBefore(), change.lease());
        keyspaces.changed(change);
        events.add(change);
    }

    @Override
    public void dropped(Bytes row, VersionRow live) {
        digest.changed(row, Optional.of(live), Optional.empty());
        leases.moved(row, live.readHead().lease(), 0);
        keyspaces.removed(row, live);
    }
}
