package io.quorate.core.state.table;

import io.quorate.core.Bytes;
import io.quorate.core.command.Command;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Rejection;
import io.quorate.core.state.digest.IncrementalDigest;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The revisions that running saves read. A compaction passes them as usual, but no replica purges
 * their rows. The holds are replicated, so a save can go on at any replica. Changing a limit of
 * this class would make replicas diverge.
 */
public final class HistoryHoldTable extends SingleRowTable<List<HistoryHoldTable.Hold>> {

    /** A hold ends after this long without a renewal, because its reader has stalled or died. */
    public static final long IDLE_NANOS_MAX = 300_000_000_000L;

    /** A hold ends when it keeps this much history, so that a slow reader cannot fill the disks. */
    public static final long BYTES_MAX = 2L << 30;

    public static final int HOLDS_MAX = 16;

    /** What a change counts besides its key and the value that it supersedes. */
    private static final int CHANGE_BYTES = 64;

    private static final Bytes KEY = Bytes.utf8("gk");

    /** One hold. {@code bytes} counts the history that was written since the hold began. */
    record Hold(long id, long revision, long deadline, long bytes) {}

    public HistoryHoldTable(Store store, IncrementalDigest digest) {
        super(store, digest, KEY, HistoryHoldTable::decode, HistoryHoldTable::encode, List.of());
    }

    /** Begins, renews or ends a hold. {@code nowNanos} is the log time. */
    public Outcome apply(Command.HoldHistory command, long revision, long nowNanos) {
        Optional<Hold> old = now().stream().filter(its -> its.id == command.id()).findAny();
        List<Hold> next = new ArrayList<>(now());
        old.ifPresent(next::remove);
        if (!command.isRelease()) {
            if (next.size() == HOLDS_MAX)
                return new Outcome.Refused(
                        new Rejection.LoadRefused(HOLDS_MAX + " saves hold the history already"));
            next.add(
                    new Hold(
                            command.id(),
                            old.map(Hold::revision).orElse(revision),
                            nowNanos + IDLE_NANOS_MAX,
                            old.map(Hold::bytes).orElse(0L)));
        }
        set(next);
        return new Outcome.Nothing();
    }

    /** Counts changes toward each hold, given the size of their keys and superseded values. */
    public void count(long changes, long bytes) {
        if (now().isEmpty()) return;
        List<Hold> next = new ArrayList<>();
        for (Hold hold : now()) {
            long kept = hold.bytes + bytes + changes * CHANGE_BYTES;
            if (kept <= BYTES_MAX) next.add(new Hold(hold.id, hold.revision, hold.deadline, kept));
        }
        set(next);
    }

    /** Ends the holds that were not renewed in time. */
    public void expire(long nowNanos) {
        if (!now().isEmpty()) set(now().stream().filter(its -> its.deadline > nowNanos).toList());
    }

    public void endAll() {
        if (!now().isEmpty()) set(List.of());
    }

    public OptionalLong nextDeadline() {
        return committed().isEmpty()
                ? OptionalLong.empty()
                : committed().stream().mapToLong(Hold::deadline).min();
    }

    /** The lowest of this revision and all that are held. */
    public long lowest(long revision) {
        long lowest = revision;
        for (Hold hold : committed()) lowest = Math.min(lowest, hold.revision);
        return lowest;
    }

    private static Bytes encode(List<Hold> holds) {
        var to = new RowWriter(64);
        to.list(
                holds,
                its ->
                        to.fixedLong(its.id)
                                .varint(its.revision)
                                .varint(its.deadline)
                                .varint(its.bytes));
        return to.done();
    }

    private static List<Hold> decode(Bytes row) {
        return RowReader.decode(
                row,
                "the holds on history",
                from ->
                        from.list(() ->
                                new Hold(
                                        from.fixedLong(),
                                        from.varint(),
                                        from.varint(),
                                        from.varint())));
    }
}
