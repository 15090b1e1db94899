package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.LoadStep;
import io.quorate.core.command.Outcome;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The high-water marks of revisions, in group 1. The mark of a name is at least each revision that
 * a keyspace of that name has had. It outlives the keyspace, so that a later one can begin above
 * all that clients have seen. Changing a constant of this class would make replicas diverge.
 */
public final class RevisionMarkTable extends SingleRowTable<SortedMap<String, Long>> {

    /**
     * How far a mark is set ahead of its group. Half of it covers the writes that a group takes
     * before group 1 hears of them. A live group has at least this mark, also without an entry.
     */
    public static final long MARGIN = 1_000_000_000L;

    /** Beyond this many names, the lowest mark becomes that of {@link #ALL_NAMES}. */
    public static final int NAMES_MAX = 1_024;

    /** More than the longest jump of a restore and that of a load together. */
    private static final long GAP_MAX = 1L << 45;

    private static final String ALL_NAMES = "";

    /** Higher revisions are not recorded, so that a keyspace above its mark can still be loaded. */
    private static final long RECORDED_MAX = LoadStep.NUMBER_MAX / 2;

    private static final Bytes KEY = Bytes.utf8("gm");

    private final boolean isOfFirstGroup;
    private final ClusterVersionTable version;

    public RevisionMarkTable(Store store, IncrementalDigest digest, ClusterVersionTable version) {
        super(
                store,
                digest,
                KEY,
                RevisionMarkTable::decode,
                RevisionMarkTable::encode,
                new TreeMap<>());
        this.isOfFirstGroup = InitialState.idBase(store) == 0;
        this.version = version;
    }

    /** Whether this state keeps marks: only group 1 does, from cluster version 10 on. */
    boolean areKept() {
        return isOfFirstGroup && version.now() >= ClusterVersion.WITH_REVISION_MARKS;
    }

    /** The mark of a name; 0 if it has none. */
    public long of(String name) {
        return Math.max(now().getOrDefault(name, 0L), now().getOrDefault(ALL_NAMES, 0L));
    }

    /**
     * The cluster's mark, given group 1's revision. It leaves out marks that are more than {@link
     * #GAP_MAX} above all lower ones: a tenant can load any revision, and must not use up those of
     * the others.
     */
    long highest(long revision) {
        long highest = Math.max(revision, of(Keyspaces.DEFAULT_NAME));
        for (long mark : new TreeSet<>(now().values())) {
            if (mark - highest <= GAP_MAX) highest = Math.max(highest, mark);
        }
        return highest;
    }

    /** Raises the cluster's mark, however far. The default keyspace's name holds that. */
    void raiseCluster(long mark) {
        raise(Keyspaces.DEFAULT_NAME, mark);
    }

    /** The mark of the whole cluster, given group 1's revision; 0 if no marks are kept. */
    public long ofCluster(long revision) {
        return areKept() ? highest(revision) : 0;
    }

    /** The revision to which group 1 must jump before it creates a keyspace of its own, if any. */
    public OptionalLong jumpFor(String name, long revision) {
        long mark = of(name);
        return mark > revision && mark <= highest(revision)
                ? OptionalLong.of(mark)
                : OptionalLong.empty();
    }

    /** Raises the cluster's mark at a failover, because the lost entries may have raised it. */
    public void beginEpoch(long revision, long jump) {
        if (areKept()) raiseCluster(highest(revision) + jump);
    }

    /** Whether the mark of a live group is too near to the group's revision, or below it. */
    public boolean lags(String name, long revision) {
        return areKept()
                && revision <= RECORDED_MAX
                && revision + MARGIN / 2 > Math.max(MARGIN, of(name));
    }

    /** Sets a name's mark ahead of a revision that its group has reached. */
    public Outcome record(String name, long revision) {
        raise(name, Math.min(revision, RECORDED_MAX) + MARGIN);
        return new Outcome.Nothing();
    }

    /** Raises a name's mark. A lower one changes nothing. */
    public void raise(String name, long mark) {
        if (mark <= of(name)) return;
        var next = new TreeMap<>(now());
        next.put(name, mark);
        if (next.size() > NAMES_MAX) {
            Map<String, Long> named = next.tailMap(ALL_NAMES, false);
            String lowest = Collections.min(named.keySet(), Comparator.comparing(named::get));
            next.merge(ALL_NAMES, next.remove(lowest), Math::max);
        }
        set(next);
    }

    private static Bytes encode(SortedMap<String, Long> marks) {
        var to = new RowWriter(32 * marks.size());
        marks.forEach((name, mark) -> to.text(name).varint(mark));
        return to.done();
    }

    private static SortedMap<String, Long> decode(Bytes row) {
        var from = new RowReader(row, "the marks of revisions");
        SortedMap<String, Long> marks = new TreeMap<>();
        while (!from.isAtEnd()) marks.put(from.text(), from.varint());
        return marks;
    }
}
