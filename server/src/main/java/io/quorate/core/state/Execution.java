package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Compare;
import io.quorate.core.command.Fence;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Objection;
import io.quorate.core.command.Operation;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Previous;
import io.quorate.core.command.Query;
import io.quorate.core.command.Rules;
import io.quorate.core.command.Version;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Executes puts, deletes, transactions and lease expiry, one command after the other. Each takes effect as a whole, or fails with an {@link
 * Objection} and changes nothing.
 */
final class Execution {

    private final Supplier<StoreView> views;
    private final Draft draft;
    private final LeaseTable leases;
    private final KeyspaceTable keyspaces;
    private final Budget budget = new Budget();
    private final Map<Long, Long> lives = new LinkedHashMap<>();
    private long index;
    private Rules rules = Rules.OF_VERSION_1;

    /**
     * @param views shows the store as the earlier batches left it
     * @param draft collects the changes of a command
     */
    Execution(Supplier<StoreView> views, Draft draft, LeaseTable leases, KeyspaceTable keyspaces) {
        this.views = views;
        this.draft = draft;
        this.leases = leases;
        this.keyspaces = keyspaces;
    }

    /**
     * Executes a command, and adds its changes to the batch.
     *
     * @param entry the index of its entry
     * @param now the time of the log
     */
    Outcome execute(Command.Write command, long entry, long now, Rules ofEntry, StoreBatch batch) {
        draft.begin();
        budget.begin(ofEntry);
        lives.clear();
        index = entry;
        rules = ofEntry;
        Outcome outcome =
                switch (command) {
                    case Command.Change change -> operate(change);
                    case Command.Fenced fenced -> behind(fenced);
                };
        Optional<Objection> objection = budget.objection();
        if (objection.isPresent()) return new Outcome.Refused(objection.get());
        lives.forEach((lease, ttlNanos) -> leases.grantOfOneKey(lease, ttlNanos, now));
        draft.commit(batch);
        return outcome;
    }

    /** Drops the rows of the last entry, which an idle group would keep in memory. */
    void batchEnds() {
        draft.begin();
    }

    /** Executes a change if the keyspaces have the quota for it. */
    private Outcome operate(Command.Change change) {
        Outcome outcome = step(change);
        keyspaces.weigh(draft.changes()).ifPresent(budget::object);
        if (rules != Rules.OF_VERSION_1 && !leases.hasRoomFor(lives.size() - leasesThatGo())) {
            budget.object(new Objection.TooManyLeases(Limits.LEASES_MAX));
        }
        return outcome;
    }

    /**
     * Counts the leases that end with this change. A key with a time to live has its own lease,
     * which ends with the key or with its next put.
     */
    private int leasesThatGo() {
        int count = 0;
        for (Draft.Change change : draft.changes()) {
            if (change.leaseBefore() >= LeaseTable.OF_ONE_KEY_MIN) count++;
        }
        return count;
    }

    /**
     * Ends a lease, and removes its attached keys as one change. If the lease has more keys than
     * one entry may read, this removes only some. The lease ends with its last key.
     */
    Outcome end(long lease, Rules ofEntry, StoreBatch batch) {
        draft.begin();
        budget.begin(ofEntry);
        Attached keys;
        try (var attached = new StoredAttachments(views)) {
            keys = keysOf(attached, lease);
        }
        long count = release(lease, keys);
        long revision = draft.revision();
        draft.commitDropped();
        draft.commit(batch);
        if (keys.areAll()) leases.remove(lease);
        return new Outcome.Deleted(revision, count);
    }

    /**
     * Expires due leases as one change, as many as one entry may. The first one has the budget of a
     * revoke. A later one ends whole or waits for the next entry.
     */
    void endDue(long now, Rules ofEntry, StoreBatch batch) {
        if (ofEntry == Rules.OF_VERSION_1) {
            leases.due(now).ifPresent(lease -> end(lease, ofEntry, batch));
            return;
        }
        Optional<Long> next = leases.mostUrgent(now);
        if (next.isEmpty()) return;
        draft.begin();
        budget.begin(ofEntry);
        try (var attached = new StoredAttachments(views)) {
            for (boolean isFirst = true; next.isPresent(); isFirst = false) {
                Attached keys = keysOf(attached, next.get());
                if (keys.areAll() || isFirst) release(next.get(), keys);
                if (!keys.areAll()) break;
                leases.remove(next.get());
                budget.narrow(Limits.DUE_KEYS_MAX);
                next =
                        budget.look() && budget.hasKeysLeft()
                                ? leases.mostUrgent(now)
                                : Optional.empty();
            }
        }
        draft.commitDropped();
        draft.commit(batch);
    }

    /** Keys of a lease, as rows in LATEST with their versions, as far as the budget goes. */
    private record Attached(List<Map.Entry<Bytes, VersionRow>> rows, boolean areAll) {}

    private Attached keysOf(StoredAttachments attached, long lease) {
        List<Map.Entry<Bytes, VersionRow>> rows = new ArrayList<>();
        leases.visit(
                attached,
                lease,
                row -> {
                    VersionRow live = draft.live(row).orElseThrow();
                    return budget.look() && budget.end(row, live) && rows.add(Map.entry(row, live));
                });
        return new Attached(rows, budget.objection().isEmpty());
    }

    /**
     * Removes keys of a lease. If some are left, it stays as an ended one.
     *
     * @return the number of removed keys that clients could see
     */
    private long release(long lease, Attached keys) {
        long count = 0;
        for (var key : keys.rows()) {
            if (keyspaces.isLive(Rows.keyspace(key.getKey()))) {
                draft.delete(key.getKey(), key.getValue());
                count++;
            } else {
                draft.drop(key.getKey(), key.getValue());
            }
        }
        if (!keys.areAll()) leases.end(lease);
        return count;
    }

    /** Checks the lock's key in the state that all earlier entries have left. */
    private Outcome behind(Command.Fenced fenced) {
        Fence fence = fenced.fence();
        long created =
                draft.live(Rows.latest(fence.keyspace(), fence.key()))
                        .filter(_ -> keyspaces.isLive(fence.keyspace()))
                        .map(live -> live.readHead().createRevision())
                        .orElse(0L);
        if (created == fence.createRevision()) return operate(fenced.change());
        budget.object(new Objection.StaleFence(fence.createRevision(), created));
        return new Outcome.Nothing();
    }

    /**
     * Removes rows of a deleted keyspace, up to the limit of one entry. No client can see these
     * rows, so this is no change and has no revision.
     */
    void removeRows(int keyspace, Rules ofEntry) {
        draft.begin();
        budget.begin(ofEntry);
        int[] count = {0};
        boolean[] all = {true};
        Bytes from = Rows.begin(keyspace, Bytes.EMPTY);
        Bytes to = Rows.end(keyspace, Bytes.EMPTY);
        try (StoreView view = views.get()) {
            draft.scan(
                    view,
                    from,
                    to,
                    (row, live) -> {
                        all[0] = count[0]++ < Limits.REMOVED_KEYS_MAX && budget.end(row, live);
                        if (all[0]) draft.drop(row, live);
                        return all[0];
                    });
        }
        draft.commitDropped();
        if (all[0]) keyspaces.forget(keyspace);
    }

    /**
     * Finds the first remaining row of a deleted keyspace. This may take long if many rows were
     * removed, so the caller does it before it applies entries.
     */
    void passRemovedRows(int keyspace) {
        draft.begin();
        try (StoreView view = views.get()) {
            Bytes from = Rows.begin(keyspace, Bytes.EMPTY);
            draft.scan(view, from, Rows.end(keyspace, Bytes.EMPTY), (_, _) -> false);
        }
    }

    private Outcome step(Operation operation) {
        return switch (operation) {
            case Command.Put put -> put(put);
            case Command.Delete delete -> delete(delete);
            case Command.Txn txn -> txn(txn);
            case Query query -> read(query);
        };
    }

    private Outcome put(Command.Put put) {
        Bytes row = Rows.latest(put.keyspace(), put.key());
        Optional<VersionRow> live = draft.live(row);
        if (live.isPresent() && !budget.hold(live.get().size())) return new Outcome.Nothing();
        Optional<Objection> objection = keyspaces.whyNotPut(put.keyspace(), put.value().size());
        if (objection.isPresent()) {
            budget.object(objection.get());
            return new Outcome.Nothing();
        }
        if (put.lease() != 0 && !leases.isLive(put.lease())) {
            budget.object(new Objection.UnknownLease(put.lease()));
            return new Outcome.Nothing();
        }
        draft.put(row, live, put.value(), put.ttlNanos() == 0 ? put.lease() : live(put.ttlNanos()));
        return new Outcome.Put(
                draft.revision(),
                put.previous() == Previous.WANTED
                        ? live.map(VersionRow::version).map(Version::copied)
                        : Optional.empty());
    }

    /** Creates a lease for a single key when the command is complete. Returns the lease's id. */
    private long live(long ttlNanos) {
        if (rules == Rules.OF_VERSION_1 && !leases.hasRoomFor(lives.size() + 1)) {
            budget.object(new Objection.TooManyLeases(Limits.LEASES_MAX));
        }
        long lease = LeaseTable.ofOneKey(index, lives.size());
        lives.put(lease, ttlNanos);
        return lease;
    }

    private Outcome delete(Command.Delete delete) {
        List<KeyVersion> previous = new ArrayList<>();
        List<Ended> ended = new ArrayList<>();
        visit(
                delete.keys(),
                (row, live) -> {
                    if (!budget.end(row, live)) return false;
                    if (delete.previous() == Previous.WANTED) {
                        previous.add(new KeyVersion(Rows.key(row), live.version().copied()));
                    }
                    return ended.add(new Ended(row, live));
                });
        for (Ended key : ended) draft.delete(key.row(), key.live());
        return new Outcome.Deleted(draft.revision(), ended.size(), previous);
    }

    private record Ended(Bytes row, VersionRow live) {}

    private Outcome read(Query query) {
        var reading = new Reading(query, budget);
        visit(query.keys(), reading);
        return reading.outcome(draft.revision());
    }

    private Outcome txn(Command.Txn txn) {
        boolean holds = true;
        for (Compare compare : txn.compares()) holds = holds && holds(compare);
        List<Outcome> results = new ArrayList<>();
        for (Operation operation : holds ? txn.success() : txn.failure()) {
            if (budget.objection().isPresent()) break;
            results.add(step(operation));
        }
        return new Outcome.Txn(
                draft.revision(), holds ? Outcome.Branch.SUCCESS : Outcome.Branch.FAILURE, results);
    }

    private boolean holds(Compare compare) {
        boolean[] all = {true};
        boolean[] any = {false};
        visit(
                compare.keys(),
                (_, live) -> {
                    any[0] = true;
                    all[0] = compare.holds(Optional.of(live.version()));
                    return all[0];
                });
        return any[0] ? all[0] : compare.holds(Optional.empty());
    }

    private void visit(Keys keys, Draft.Visitor visitor) {
        if (budget.objection().isPresent()) return;
        if (!keyspaces.isLive(keys.keyspace())) {
            budget.object(new Objection.UnknownKeyspace(keys.keyspace()));
            return;
        }
        switch (keys) {
            case Keys.One one -> {
                Bytes row = Rows.latest(one.keyspace(), one.key());
                draft.live(row)
                        .filter(live -> budget.read(live.size()))
                        .ifPresent(live -> visitor.visit(row, live));
            }
            case Keys.Range range -> {
                Bytes from = Rows.begin(range.keyspace(), range.start());
                Bytes to = Rows.end(range.keyspace(), range.endOrEmpty());
                if (from.compareTo(to) >= 0) return;
                try (StoreView view = views.get()) {
                    draft.scan(
                            view,
                            from,
                            to,
                            (row, live) ->
                                    budget.look()
                                            && budget.read(live.size())
                                            && visitor.visit(row, live));
                }
            }
        }
    }
}
