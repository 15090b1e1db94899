package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.LoadStep;
import io.quorate.core.state.mvcc.KeyValueView;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The layout of leases in {@link ColumnFamily#META}. The row with the key {@code 'l', lease} holds
 * a {@link LeaseRecord}. Each attached key has a row with the key {@code 'k', lease, keyspace,
 * key}.
 */
public final class LeaseRows {

    static final char LEASE = 'l';
    private static final byte ATTACHED = 'k';
    private static final int HEAD_BYTES = 1 + Long.BYTES;

    private LeaseRows() {}

    /** The first row key of the range of rows that lists a lease's attached keys. */
    public static Bytes attachedBegin(long lease) {
        return attached(lease, Bytes.EMPTY);
    }

    /** The exclusive end of the range of rows that lists a lease's attached keys. */
    static Bytes attachedEnd(long lease) {
        return attachedBegin(lease + 1);
    }

    /**
     * Builds the key of the row that attaches a client's key to a lease. {@code latest} is the
     * client's key as it is stored in LATEST, the table of current versions.
     */
    public static Bytes attached(long lease, Bytes latest) {
        byte[] to = new byte[HEAD_BYTES + latest.size()];
        to[0] = ATTACHED;
        BigEndian.putLong(to, 1, lease);
        latest.copyTo(to, HEAD_BYTES);
        return Bytes.wrap(to);
    }

    /** A lease's keys in one keyspace, ascending; empty if they exceed {@code bytesMax}. */
    public static Optional<List<Bytes>> keys(
            KeyValueView view, long lease, int keyspace, int bytesMax) {
        List<Bytes> keys = new ArrayList<>();
        long bytes = 0;
        Bytes from = attached(lease, RowLayout.begin(keyspace, Bytes.EMPTY));
        Bytes to = attached(lease, RowLayout.end(keyspace, Bytes.EMPTY));
        try (StoreCursor rows = view.store().cursor(ColumnFamily.META, from, to)) {
            for (; rows.isValid(); rows.next()) {
                bytes += rows.key().size();
                if (bytes > bytesMax) return Optional.empty();
                keys.add(RowLayout.key(latest(rows.key())));
            }
        }
        return Optional.of(keys);
    }

    /** A cursor over the rows of all attached keys, ascending by lease. */
    static StoreCursor allAttached(StoreView view) {
        return view.cursor(ColumnFamily.META, RowLayout.prefix(ATTACHED), RowLayout.prefix(LEASE));
    }

    /**
     * The live leases of a keyspace, ascending: all of its group, or in group 1 those with a key in
     * it. The lease behind a key's time to live has the time that is left by the log's clock.
     */
    public static List<LoadStep.SavedLease> saved(StoreView view, int keyspace) {
        List<LoadStep.SavedLease> saved = new ArrayList<>();
        boolean isShared = InitialState.isOfFirstGroup(view);
        long now = LogTimeTable.of(view);
        try (StoreCursor keys = allAttached(view);
                StoreCursor rows =
                        view.cursor(
                                ColumnFamily.META,
                                RowLayout.prefix(LEASE),
                                RowLayout.prefix(LEASE + 1))) {
            for (; rows.isValid(); rows.next()) {
                long id = ExpiringTable.id(rows.key());
                LeaseRecord lease = LeaseRecord.decode(rows.value());
                if (!lease.isLive() || (isShared && !hasKeyIn(keyspace, id, keys))) continue;
                boolean isOfKey = lease.isTimeToLive(id);
                long nanos = isOfKey ? lease.deadline() - now : lease.ttlNanos();
                saved.add(new LoadStep.SavedLease(id, Math.max(1, nanos), lease.user(), isOfKey));
            }
        }
        return saved;
    }

    /** Moves the cursor forward, so ask for leases in ascending order. */
    private static boolean hasKeyIn(int keyspace, long lease, StoreCursor keys) {
        Bytes from = attached(lease, RowLayout.begin(keyspace, Bytes.EMPTY));
        Bytes to = attached(lease, RowLayout.end(keyspace, Bytes.EMPTY));
        if (keys.isValid() && keys.key().compareTo(from) < 0) keys.seek(from);
        return keys.isValid() && keys.key().compareTo(to) < 0;
    }

    /** Extracts a key, in its stored form, from the row that attaches it to a lease. */
    static Bytes latest(Bytes attached) {
        return attached.slice(HEAD_BYTES, attached.size());
    }
}
