package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;

import java.util.ArrayList;
import java.util.List;

/**
 * The cluster's history and those from which it descends, oldest first. Each epoch, and each loss
 * of a group or of replicas, begins a history with a random id. The cluster's id cannot tell
 * histories apart, because a cluster that is wiped and begins again with the same settings has the
 * same id. Only group 1 has this row, from cluster version 10 on.
 */
public final class LineageTable extends SingleRowTable<List<LineageTable.History>> {

    /** How a history began. The order is part of the row's format. */
    public enum Origin {
        NEW_CLUSTER,
        /** The cluster ran before with a release that gave histories no ids. */
        UPGRADE,
        RESTORE,
        /** A promotion, a recovery from a lost majority, or the loss of a group or of replicas. */
        FAILOVER
    }

    /**
     * @param id {@link #NO_ID} until a leader has chosen one
     * @param baseRevision the last revision that this history took over from the one before
     */
    public record History(long id, Origin origin, long baseRevision) {}

    private static final long NO_ID = 0;

    /** Older histories are forgotten, so that the row and each backup's manifest stay small. */
    private static final int HISTORIES_MAX = 100;

    private static final Bytes KEY = Bytes.utf8("gy");

    public LineageTable(Store store, IncrementalDigest digest) {
        super(store, digest, KEY, LineageTable::decode, LineageTable::encode, List.of());
    }

    /** Whether the current history still needs a {@link Command.SetHistoryId}. */
    public boolean lacksId() {
        return committed().isEmpty() || committed().getLast().id() == NO_ID;
    }

    /** Gives the current history its id, unless it has one. */
    public Outcome setId(Command.SetHistoryId set, long revision) {
        if (now().isEmpty()) begin(Origin.NEW_CLUSTER, revision);
        History last = now().getLast();
        if (last.id() == NO_ID) {
            List<History> all = new ArrayList<>(now());
            all.set(all.size() - 1, new History(set.id(), last.origin(), last.baseRevision()));
            set(List.copyOf(all));
        }
        return new Outcome.Nothing();
    }

    /**
     * Begins the lineage of a cluster that has run without ids. A new cluster is no such cluster:
     * it goes from the first version straight to the newest.
     */
    public void raiseVersion(int from, int to, long revision) {
        int needed = ClusterVersion.WITH_HISTORY_IDS;
        if (from > ClusterVersion.FIRST && from < needed && to >= needed)
            begin(Origin.UPGRADE, revision);
    }

    /** Begins the history of a restored cluster. A state without a lineage stays as it is. */
    public void beginAfterRestore(long baseRevision) {
        if (!now().isEmpty()) begin(Origin.RESTORE, baseRevision);
    }

    /**
     * Begins a history after a loss of writes, so that retention keeps the last backup that has
     * them. A state without a lineage stays as it is.
     */
    public Outcome beginAfterLoss(long baseRevision) {
        if (!now().isEmpty()) begin(Origin.FAILOVER, baseRevision);
        return new Outcome.Nothing();
    }

    private void begin(Origin origin, long baseRevision) {
        List<History> all = new ArrayList<>(now());
        all.add(new History(NO_ID, origin, baseRevision));
        if (all.size() > HISTORIES_MAX) all.removeFirst();
        set(List.copyOf(all));
    }

    private static Bytes encode(List<History> all) {
        var to = new RowWriter(3 * Long.BYTES * all.size());
        return to.list(
                        all,
                        its ->
                                to.fixedLong(its.id())
                                        .choice(its.origin())
                                        .varint(its.baseRevision()))
                .done();
    }

    private static List<History> decode(Bytes row) {
        var from = new RowReader(row, "the lineage");
        return from.list(
                () -> new History(from.fixedLong(), from.choice(Origin.values()), from.varint()));
    }
}
