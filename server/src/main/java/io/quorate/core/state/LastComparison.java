package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Outcome;
import io.quorate.core.store.Family;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.Optional;

/**
 * The last corruption check: the members' reports on their digests, and the verdict on them. They are rows of META, which
 * snapshots contain and the digest does not cover.
 */
final class LastComparison implements StateTable {

    /** The row with the last {@link Command.CompareDigests}. */
    private static final Bytes REPORTS_KEY = Bytes.utf8("dr");

    /** The row with the index of that entry. */
    private static final Bytes COMPARED_AT_KEY = Bytes.utf8("di");

    /** The row with the index of the last such entry after which the states had diverged. */
    private static final Bytes DIVIDED_AT_KEY = Bytes.utf8("dd");

    /** The row with the last {@link Command.KeepState} of the current divergence. */
    private static final Bytes KEPT_KEY = Bytes.utf8("dk");

    private record Compared(long at, DigestReports reports, DigestVerdict verdict) {
        static final Compared NOTHING = of(0, DigestReports.NONE, false);

        static Compared of(long at, DigestReports reports, boolean wereDivided) {
            return new Compared(at, reports, DigestVerdict.on(reports, wereDivided));
        }

        boolean leavesThemDivided() {
            return verdict instanceof DigestVerdict.Divided;
        }
    }

    private Compared committed;
    private Compared pending;
    private Optional<NodeId> committedKept;
    private Optional<NodeId> pendingKept;

    /** Loads the table from a store. */
    LastComparison(Store store) {
        long at = index(store, COMPARED_AT_KEY);
        DigestReports reports =
                store.get(Family.META, REPORTS_KEY)
                        .map(found -> (Command.CompareDigests) CommandCodec.decode(found))
                        .map(Command.CompareDigests::reports)
                        .orElse(DigestReports.NONE);
        committed = Compared.of(at, reports, at > 0 && index(store, DIVIDED_AT_KEY) == at);
        committedKept =
                store.get(Family.META, KEPT_KEY)
                        .map(found -> ((Command.KeepState) CommandCodec.decode(found)).member());
        begin();
    }

    private static long index(Store store, Bytes key) {
        return store.get(Family.META, key).map(Rows::index).orElse(0L);
    }

    /** Begins a batch, and drops all changes of the last batch that were not {@link #commit}ted. */
    @Override
    public void begin() {
        pending = committed;
        pendingKept = committedKept;
    }

    /** The reports after the last batch. */
    DigestReports reports() {
        return committed.reports();
    }

    /** The verdict on these reports and the earlier ones. */
    DigestVerdict verdict() {
        return committed.verdict();
    }

    /** The index of the entry with these reports; 0 if there is none. */
    long at() {
        return committed.at();
    }

    /** Records the reports of an entry. */
    Outcome compare(Command.CompareDigests compare, long index, StoreBatch batch) {
        pending = Compared.of(index, compare.reports(), pending.leavesThemDivided());
        batch.put(Family.META, COMPARED_AT_KEY, Rows.index(index));
        batch.put(Family.META, REPORTS_KEY, CommandCodec.encode(compare));
        if (pending.leavesThemDivided()) batch.put(Family.META, DIVIDED_AT_KEY, Rows.index(index));
        else if (pendingKept.isPresent()) removeKept(batch);
        return new Outcome.Nothing();
    }

    /** The member whose state the operator keeps in the current divergence. */
    Optional<NodeId> kept() {
        return committedKept;
    }

    /** Records the operator's choice, unless the divergence has ended meanwhile. */
    Outcome keep(Command.KeepState keep, StoreBatch batch) {
        if (pending.leavesThemDivided()) {
            pendingKept = Optional.of(keep.member());
            batch.put(Family.META, KEPT_KEY, CommandCodec.encode(keep));
        }
        return new Outcome.Nothing();
    }

    private void removeKept(StoreBatch batch) {
        pendingKept = Optional.empty();
        batch.delete(Family.META, KEPT_KEY);
    }

    /** Removes the reports, because their members do not belong to the new group. */
    void forget(StoreBatch batch) {
        pending = Compared.NOTHING;
        if (pendingKept.isPresent()) removeKept(batch);
        batch.delete(Family.META, COMPARED_AT_KEY);
        batch.delete(Family.META, REPORTS_KEY);
        batch.delete(Family.META, DIVIDED_AT_KEY);
    }

    /** Writes nothing, because {@link #compare} has already written the rows. */
    @Override
    public void write(StoreBatch batch) {}

    /** Called when the store has written the batch. */
    @Override
    public void commit() {
        committed = pending;
        committedKept = pendingKept;
    }
}
