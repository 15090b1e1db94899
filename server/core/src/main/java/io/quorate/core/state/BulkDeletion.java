package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Keys;
import io.quorate.core.command.Limits;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.command.Usage;
import io.quorate.core.state.batch.BatchChanges;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.batch.WatchEventBuffer;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.state.mvcc.KeySpan;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.state.table.HistoryHoldTable;
import io.quorate.core.state.table.KeyspaceTable;
import io.quorate.core.state.table.LeaseTable;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies one {@link Command.BulkDelete} in steps of bounded time and memory. No other entry is
 * applied between them. The first steps measure the range. Further steps copy its versions into the
 * history, under the next revision. The last step is an ordinary batch that removes the range and
 * advances to that revision.
 *
 * <p>No reader looks beyond the current revision, so nothing is visible before the last step. After
 * a crash or a snapshot install, {@link UnfinishedDeletion} removes the copied rows, and the entry
 * begins again.
 */
final class BulkDeletion {

    private static final int STEP_KEYS_MAX = 1_000;
    private static final int STEP_BYTES_MAX = 512 << 10;

    private enum Phase {
        MEASURING,
        COPYING,
        READY
    }

    /** The parts of the state that a deletion reads and changes. */
    record Tables(
            Store store,
            EntryChanges rows,
            BatchChanges pending,
            IncrementalDigest digest,
            KeyspaceTable keyspaces,
            HistoryHoldTable holds,
            LeaseTable leases,
            WatchEventBuffer events) {}

    private record LeasedKey(Bytes row, long lease) {}

    private final Tables state;
    private final KeySpan span;
    private final List<LeasedKey> leased = new ArrayList<>();
    private Phase phase = Phase.MEASURING;
    private Optional<Rejection> rejection = Optional.empty();

    /** The row key at which the bulk delete resumes its scan. */
    private Bytes next;

    private Usage usage = Usage.NONE;
    private Digest digest = Digest.NOTHING;
    private long leasedBytes;
    private int copied;

    BulkDeletion(Tables state, Keys.Range keys) {
        this.state = state;
        this.span = KeySpan.of(keys);
        this.next = span.from();
        if (!state.keyspaces().isLive(keys.keyspace()))
            reject(new Rejection.UnknownKeyspace(keys.keyspace()));
        else if (span.isEmpty()) phase = Phase.READY;
    }

    /** Whether all steps of the deletion are done except {@link #finish}. */
    boolean isReady() {
        return phase == Phase.READY;
    }

    /** Runs one step. Returns false if the store cannot accept the write now. */
    boolean step(StoreBatch batch) {
        var page = new Page();
        state.rows().begin();
        state.rows().scan(new KeySpan(next, span.to()), page);
        if (phase == Phase.MEASURING) page.rows.forEach(this::measure);
        else if (!copy(page, batch)) return false;
        next = page.rest.orElse(span.from());
        if (page.rest.isEmpty()) phase = phase == Phase.MEASURING ? Phase.COPYING : Phase.READY;
        whyTooLarge().ifPresent(this::reject);
        return true;
    }

    private void measure(Bytes row, VersionRow live) {
        usage = usage.plus(KeyspaceTable.size(row, live));
        digest = digest.plus(state.digest().of(row, live));
        long lease = live.readHead().lease();
        if (lease == 0) return;
        leased.add(new LeasedKey(row, lease));
        leasedBytes += Limits.BULK_LEASED_KEY_BYTES + row.size();
    }

    private Optional<Rejection> whyTooLarge() {
        if (usage.keys() > Limits.BULK_KEYS_MAX)
            return Optional.of(new Rejection.TooManyKeys(Limits.BULK_KEYS_MAX));
        if (usage.bytes() > Limits.BULK_BYTES_MAX)
            return Optional.of(new Rejection.TooManyBytes(Limits.BULK_BYTES_MAX));
        return leasedBytes > Limits.BULK_LEASED_BYTES_MAX
                ? Optional.of(new Rejection.TooManyBytes(Limits.BULK_LEASED_BYTES_MAX))
                : Optional.empty();
    }

    private void reject(Rejection why) {
        rejection = Optional.of(why);
        phase = Phase.READY;
    }

    private boolean copy(Page page, StoreBatch batch) {
        long revision = state.pending().revision() + 1;
        int ordinal = copied;
        for (var row : page.rows.entrySet()) {
            EntryChanges.writeHistoryOfDelete(
                    batch, row.getKey(), new ChangeId(revision, ordinal++), row.getValue());
        }
        if (!state.store().writeAndClear(batch)) return false;
        copied = ordinal;
        return true;
    }

    /**
     * The last step of a bulk delete: adds the deletion of the key range to {@code batch}, which
     * must be empty. May be called again if the store refuses that batch.
     */
    Outcome finish(StoreBatch batch) {
        if (rejection.isPresent()) return new Outcome.Refused(rejection.get());
        if (copied == 0) return new Outcome.Deleted(state.pending().revision(), 0);
        state.pending().deleteAll(batch, span);
        state.digest().removed(digest);
        state.keyspaces().removed(span.keyspace(), usage);
        state.keyspaces().addedToHistory(span.keyspace(), state.pending().revision() + 1, usage);
        state.holds().count(usage.keys(), usage.bytes());
        for (LeasedKey key : leased) state.leases().moved(key.row(), key.lease(), 0);
        state.events().addUnbuffered(span);
        return new Outcome.Deleted(state.pending().advance(), copied);
    }

    /** The rows that one step of the deletion reads, within its limits on keys and bytes. */
    private static final class Page implements EntryChanges.Visitor {

        final Map<Bytes, VersionRow> rows = new LinkedHashMap<>();

        /** The first row left for the next deletion step, because this step is full. */
        Optional<Bytes> rest = Optional.empty();

        private long bytes;

        @Override
        public boolean visit(Bytes row, VersionRow live) {
            if (rows.size() == STEP_KEYS_MAX || bytes >= STEP_BYTES_MAX) {
                rest = Optional.of(row);
                return false;
            }
            rows.put(row, live);
            bytes += row.size() + live.size();
            return true;
        }
    }
}
