package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Limits;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.batch.BatchChanges;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.CompactionTable;
import io.quorate.core.state.table.InitialState;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.state.table.LoadProgress;
import io.quorate.core.state.table.LoadTable;
import io.quorate.core.state.table.RevisionJumps;
import io.quorate.core.state.table.RevisionMarkTable;
import io.quorate.core.state.txn.TxnTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Applies the steps of a load, which copies keys into a group's keyspace with their revisions.
 *
 * <p>The state's revision stands still meanwhile. Events are stored under their own revisions, and
 * nobody reads the history until the last step moves the revision past them all.
 *
 * <p>Each step ends its batch, so the next one finds all keys and leases in the store.
 */
record KeyspaceLoader(
        Store store,
        LoadTable table,
        EntryChanges changes,
        BatchChanges pending,
        KeyspaceTable keyspaces,
        LeaseTable leases,
        CompactionTable history,
        TxnTable txns,
        Runnable onFinish) {

    /**
     * A finished load skips this many revisions, because the source may go on for a while. Two
     * copies of one source should share no later revision. So a group that did not begin above the
     * high-water marks skips this many times the number of its range of ids. Changing it would make
     * replicas diverge.
     */
    static final long JUMP = RevisionMarkTable.MARGIN;

    private static final Outcome DONE = new Outcome.Loaded(0);

    /** {@code now} is the time of the replicated clock. */
    Outcome apply(Command.Load load, long now, StoreBatch batch) {
        pending.cost().countWork(Limits.APPLY_WORK_BYTES_MAX);
        Optional<Keyspace> keyspace = keyspaces.live(load.keyspace());
        if (keyspace.isEmpty())
            return new Outcome.Refused(new Rejection.UnknownKeyspace(load.keyspace()));
        if (isRepeatedFinish(load)) return DONE;
        Optional<String> unfit =
                table.isLoading() ? whyNotNext(load) : whyNotFirst(load, keyspace.get());
        if (unfit.isPresent()) return refused(unfit.get());
        int id = load.keyspace();
        return switch (load.step()) {
            case LoadStep.Begin() -> {
                table.update(LoadProgress.atStart(load.source(), load.base()));
                yield DONE;
            }
            case LoadStep.BaseKeys(var keys) -> each(keys, key -> store(id, key, batch));
            case LoadStep.Events(var events) -> each(events, event -> replay(id, event, batch));
            case LoadStep.Leases(var saved) -> each(saved, lease -> leases.load(lease, now));
            case LoadStep.Finish(long revision) -> finish(load, revision, now, batch);
        };
    }

    private boolean isRepeatedFinish(Command.Load load) {
        return load.step() instanceof LoadStep.Finish(long revision)
                && table.now().equals(Optional.of(finished(load, revision)));
    }

    private static LoadProgress finished(Command.Load load, long revision) {
        return new LoadProgress(load.source(), load.base(), ChangeId.first(revision), true);
    }

    private Optional<String> whyNotFirst(Command.Load load, Keyspace keyspace) {
        String name = "keyspace '" + keyspace.name() + "'";
        if (InitialState.idRange(store) == 0)
            return Optional.of(
                    name
                            + " shares the revisions of group 1: only a keyspace with a group of"
                            + " its own can be loaded");
        if (!(load.step() instanceof LoadStep.Begin)) return Optional.of(name + " is not loading");
        if (keyspace.usage().keys() > 0) return Optional.of(name + " is not empty: it has keys");
        if (!leases.isEmpty()) return Optional.of(name + " is not empty: it has leases");
        if (!txns.isIdle()) return Optional.of(name + " takes part in a transaction across groups");
        boolean hasNoHistory = pending.revision() == InitialState.firstRevision(store);
        if (hasNoHistory || load.base() >= pending.revision()) return Optional.empty();
        return Optional.of(
                name
                        + " is at revision "
                        + pending.revision()
                        + ", beyond the source's "
                        + load.base()
                        + ": load a new keyspace");
    }

    private Optional<String> whyNotNext(Command.Load load) {
        LoadProgress progress = progress();
        if (!progress.source().equals(load.source()))
            return Optional.of(
                    "the keyspace is loading from another source, '" + progress.source() + "'");
        if (!(load.step() instanceof LoadStep.Begin) && load.base() != progress.base())
            return Optional.of("the load has the base revision " + progress.base());
        long reached = progress.last().revision();
        boolean isLate =
                switch (load.step()) {
                    case LoadStep.Begin _, LoadStep.BaseKeys _ -> load.base() < reached;
                    case LoadStep.Finish(long revision) -> revision < reached;
                    case LoadStep.Events _, LoadStep.Leases _ -> false;
                };
        return isLate
                ? Optional.of("the load has already reached revision " + reached)
                : Optional.empty();
    }

    private LoadProgress progress() {
        return table.now().orElseThrow();
    }

    /**
     * Takes the items of a step in order, until one is refused or enough rows were read. Only the
     * refusal of the first item is reported, because a refused command changes nothing.
     */
    private <T> Outcome each(List<T> items, Function<T, Optional<Rejection>> take) {
        long costMax = pending.cost().bytes() + Limits.LOAD_WORK_BYTES_MAX;
        int done = 0;
        for (; done < items.size() && pending.cost().bytes() < costMax; done++) {
            changes.begin();
            Optional<Rejection> why = take.apply(items.get(done));
            if (why.isPresent())
                return done == 0 ? new Outcome.Refused(why.get()) : new Outcome.Loaded(done);
        }
        return new Outcome.Loaded(done);
    }

    private Optional<Rejection> store(int keyspace, KeyVersion key, StoreBatch batch) {
        Bytes row = RowLayout.latest(keyspace, key.key());
        Optional<VersionRow> live = changes.live(row);
        if (key.version().version() != 0) changes.replace(row, live, key.version());
        else live.ifPresent(its -> changes.delete(row, its));
        Optional<Rejection> why =
                keyspaces
                        .whyNotPut(keyspace, key.version().value().size())
                        .or(() -> keyspaces.checkLiveQuota(changes.changes(), txns::reserved));
        if (why.isEmpty()) changes.commitWithoutHistory(batch);
        return why;
    }

    private Optional<Rejection> replay(int keyspace, LoadStep.Event event, StoreBatch batch) {
        var id = new ChangeId(event.revision(), event.position());
        if (id.compareTo(progress().last()) <= 0) return Optional.empty();
        Bytes row = RowLayout.latest(keyspace, event.key());
        Optional<VersionRow> live = changes.live(row);
        if (live.isPresent() && live.get().readHead().change().revision() == id.revision())
            return unfit(event, "changes a key twice");
        if (event.value().isPresent())
            changes.put(id, row, live, event.value().get(), event.lease());
        else if (live.isPresent()) changes.delete(id, row, live.get());
        else return unfit(event, "deletes a key that the keyspace lacks");
        Optional<Rejection> why =
                keyspaces
                        .whyNotPut(keyspace, event.value().orElse(Bytes.EMPTY).size())
                        .or(() -> keyspaces.checkQuota(changes.changes(), txns::reserved));
        if (why.isPresent()) return why;
        changes.commitWithoutRevision(batch);
        table.update(progress().after(id));
        return Optional.empty();
    }

    private static Optional<Rejection> unfit(LoadStep.Event event, String how) {
        return Optional.of(new Rejection.LoadRefused("revision " + event.revision() + " " + how));
    }

    private Outcome finish(Command.Load load, long last, long now, StoreBatch batch) {
        OptionalLong missing = leases.firstMissing(store);
        if (missing.isPresent())
            return refused("a key has the lease " + missing.getAsLong() + ", which is not loaded");
        long jumps = InitialState.firstRevision(store) == 0 ? InitialState.idRange(store) : 1;
        long first = Math.max(pending.revision(), last) + JUMP * jumps;
        pending.skip(first - pending.revision());
        batch.put(ColumnFamily.META, RevisionJumps.KEY, RevisionJumps.encodeOnly(last, first));
        keyspaces.history().after(history.compact(new Command.Compact(load.base() + 1), first));
        leases.renewAll(now);
        table.update(finished(load, last));
        onFinish.run();
        return DONE;
    }

    private static Outcome refused(String why) {
        return new Outcome.Refused(new Rejection.LoadRefused(why));
    }
}
