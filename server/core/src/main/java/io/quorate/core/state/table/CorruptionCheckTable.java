package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.Command;
import io.quorate.core.command.CommandCodec;
import io.quorate.core.command.DigestReports;
import io.quorate.core.command.DigestVerdict;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.StateTable;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;

import java.util.List;
import java.util.Optional;

/**
 * The last corruption check: the state digests that the members reported, and the verdict on them.
 * Both are stored in the META column family, which is in snapshots but not in the digest.
 */
public final class CorruptionCheckTable implements StateTable {

    /** The row with the last {@link Command.CompareDigests}. */
    private static final Bytes REPORTS_KEY = Bytes.utf8("dr");

    /** The row with the log index of the last digest comparison. */
    private static final Bytes COMPARED_AT_KEY = Bytes.utf8("di");

    /** The row with the index of the last digest comparison that found a divergence. */
    private static final Bytes DIVERGED_AT_KEY = Bytes.utf8("dd");

    /**
     * The row that names the member whose state the operator last chose to keep, with {@link
     * Command.KeepState}, after the replicas diverged.
     */
    private static final Bytes CHOSEN_KEY = Bytes.utf8("dk");

    private record Comparison(long at, DigestReports reports, DigestVerdict verdict) {

        static Comparison of(long at, DigestReports reports, boolean wereDiverged) {
            return new Comparison(at, reports, DigestVerdict.of(reports, wereDiverged));
        }

        boolean isDiverged() {
            return verdict instanceof DigestVerdict.Diverged;
        }
    }

    private Comparison committed;
    private Comparison pending;
    private Optional<NodeId> committedChosen;
    private Optional<NodeId> pendingChosen;

    public CorruptionCheckTable(Store store) {
        long at = RowLayout.number(store, COMPARED_AT_KEY);
        DigestReports reports =
                store.meta(REPORTS_KEY)
                        .map(found -> (Command.CompareDigests) CommandCodec.decode(found))
                        .map(Command.CompareDigests::reports)
                        .orElse(DigestReports.NONE);
        boolean wereDiverged = at > 0 && RowLayout.number(store, DIVERGED_AT_KEY) == at;
        committed = Comparison.of(at, reports, wereDiverged);
        committedChosen =
                store.meta(CHOSEN_KEY)
                        .map(found -> ((Command.KeepState) CommandCodec.decode(found)).member());
        begin();
    }

    @Override
    public void begin() {
        pending = committed;
        pendingChosen = committedChosen;
    }

    /** The members' digest reports in the last comparison. */
    public DigestReports reports() {
        return committed.reports();
    }

    /** The verdict on whether replicas agree, from the latest and earlier digest reports. */
    public DigestVerdict verdict() {
        return committed.verdict();
    }

    /** The log index of the latest comparison of the members' digests; 0 if there was none. */
    public long at() {
        return committed.at();
    }

    /** Records a comparison of digests, and its verdict. */
    public Outcome compare(Command.CompareDigests compare, long index, StoreBatch batch) {
        pending = Comparison.of(index, compare.reports(), pending.isDiverged());
        batch.put(ColumnFamily.META, COMPARED_AT_KEY, RowLayout.eightBytes(index));
        batch.put(ColumnFamily.META, REPORTS_KEY, CommandCodec.encode(compare));
        if (pending.isDiverged()) {
            batch.put(ColumnFamily.META, DIVERGED_AT_KEY, RowLayout.eightBytes(index));
        } else if (pendingChosen.isPresent()) {
            pendingChosen = Optional.empty();
            batch.delete(ColumnFamily.META, CHOSEN_KEY);
        }
        return new Outcome.Nothing();
    }

    /** The member whose state the operator chose to keep in the current divergence. */
    public Optional<NodeId> chosen() {
        return committedChosen;
    }

    /** If the replicas still diverge, records which member's state the operator chose to keep. */
    public Outcome keep(Command.KeepState keep, StoreBatch batch) {
        if (pending.isDiverged()) {
            pendingChosen = Optional.of(keep.member());
            batch.put(ColumnFamily.META, CHOSEN_KEY, CommandCodec.encode(keep));
        }
        return new Outcome.Nothing();
    }

    /** Deletes the members' state hash reports, because a restored cluster has new members. */
    public static void clear(StoreBatch batch) {
        for (Bytes key : List.of(CHOSEN_KEY, COMPARED_AT_KEY, REPORTS_KEY, DIVERGED_AT_KEY))
            batch.delete(ColumnFamily.META, key);
    }

    /** Writes nothing, because {@link #compare} has already written the rows. */
    @Override
    public void write(StoreBatch batch) {}

    @Override
    public void commit() {
        committed = pending;
        committedChosen = pendingChosen;
    }
}
