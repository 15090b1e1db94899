package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.Varints;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The storage layout of the state machine: encodes and decodes the rows of the store.
 *
 * <ul>
 *   <li>{@link ColumnFamily#LATEST} maps {@code keyspace, key} to the live version ({@link
 *       VersionRow}).
 *   <li>{@link ColumnFamily#CHANGES} is an undo log. It maps {@code revision, ordinal} to {@code
 *       keyspace, key}, followed by the version that the change superseded, if there was one.
 *   <li>{@link ColumnFamily#HISTORY} maps {@code keyspace, key, superseding revision} to the {@code
 *       ordinal} of the change that holds the version. Only some versions have a row ({@code
 *       VersionChain}).
 *   <li>{@link ColumnFamily#VALUES} maps {@code revision, ordinal} to the large value that this
 *       change wrote. The version's row is then a stub.
 * </ul>
 *
 * <p>So each superseded version is stored once, in rows that are only appended. Rows that arrive in
 * random order cost memory and compaction by their size, and here they are only an index.
 *
 * <p>{@link ColumnFamily#META} has these rows:
 *
 * <ul>
 *   <li>{@code 'a'}: the applied LogId and the revision
 *   <li>{@code 'm'}: the members, if an entry has named them
 *   <li>{@code 'e'}: the epoch, which a restore, a promotion and a sole survivor raise ({@code
 *       NewEpoch}); a group other than 1 begins with that of group 1
 *   <li>{@code 't'}: the time of the log
 *   <li>{@code 'c', client} and {@code 'o', client, sequence}: a registered client, and the outcome
 *       of its write ({@code ClientTable})
 *   <li>{@code 'l', lease} and {@code 'k', lease, keyspace, key}: a lease, and each attached key
 *       ({@code LeaseRows})
 *   <li>{@code 'p'} and {@code 'p' 'm'}: the revision before which the history is compacted, if it
 *       is, and the revisions at some times of the log ({@code CompactionTable})
 *   <li>{@code 'p' 'j'}: the skipped revisions ({@code RevisionJumps})
 *   <li>{@code 's', keyspace} and {@code 's'}: a keyspace, and the highest number of one ({@code
 *       KeyspaceTable})
 *   <li>{@code 'g'}: the directory, once a keyspace lives outside group 1 ({@code DirectoryTable})
 *   <li>{@code 'g' 'f'}: the revision at which a group began, if not 0 ({@code InitialState})
 *   <li>{@code 'g' 'h'}: the size of a history that has a limit ({@code HistoryUsageTable})
 *   <li>{@code 'g' 'i'}: where the ids of a group other than 1 begin ({@code InitialState})
 *   <li>{@code 'g' 'k'}: the revisions that saves hold ({@code HistoryHoldTable})
 *   <li>{@code 'g' 'l'}: the last load of the group's keyspace ({@code LoadTable})
 *   <li>{@code 'g' 'm'}: the high-water marks of revisions ({@code RevisionMarkTable})
 *   <li>{@code 'g' 'p'}: the last promotion of a standby site ({@code LastPromotion})
 *   <li>{@code 'g' 'x', epoch}: what a recovery or a promotion gave up ({@code LossLog})
 *   <li>{@code 'g' 'y'}: the ids of the cluster's history and its ancestors ({@code LineageTable})
 *   <li>{@code 'u'}: the users and roles, or a group's copy of them ({@code AccountTable})
 *   <li>{@code 'x'} and more: transactions across groups ({@code TxnTable})
 *   <li>{@code 'd'}: the digest ({@code DigestCoverage})
 *   <li>{@code 'd' 'r'} and {@code 'd' 'i'}: the reports and the index of the last comparison of
 *       digests ({@code CorruptionCheckTable})
 *   <li>{@code 'd' 'd'} and {@code 'd' 'k'}: the index of the last comparison that found a
 *       divergence, and the member whose state the operator chose to keep
 *   <li>{@code 'v'}: the {@link ClusterVersion}, once it was raised
 *   <li>{@code 'f'}: the format of this layout
 * </ul>
 *
 * <p>A keyspace is one byte, or 0xFF and four. In a key each 0x00 is written 0x00 0xFF, and 0x00
 * 0x01 ends it. So rows sort as (keyspace, key, revision) do, no key's row is a prefix of
 * another's, and {@code a} with any revision sorts before {@code a 0x00}.
 */
public final class RowLayout {

    /**
     * The newest on-disk format of the store. Format numbers are not cluster versions: {@link
     * ClusterVersion} 10 uses format 12. A store with a higher format number than this was written
     * by a newer release.
     */
    public static final int FORMAT = 12;

    /** The store format that is used while the cluster version is 1. Older releases can open it. */
    public static final int FORMAT_OF_VERSION_1 = 3;

    /** The row of {@link ColumnFamily#META} that holds the format, as one number. */
    public static final Bytes FORMAT_KEY = Bytes.utf8("f");

    public static final Bytes APPLIED_KEY = Bytes.utf8("a");

    /** The key of the metadata row with the group's members, as the last entry set them. */
    public static final Bytes MEMBERS_KEY = Bytes.utf8("m");

    /**
     * The key of the {@link ColumnFamily#META} row that holds the epoch in eight bytes. The epoch
     * is a number that rises at each restore or disaster failover.
     */
    public static final Bytes EPOCH_KEY = Bytes.utf8("e");

    private static final int KEYSPACE_OF_ONE_BYTE_MAX = 0xFE;
    private static final byte KEYSPACE_OF_FOUR_BYTES = (byte) 0xFF;
    private static final byte ZERO = 0;
    private static final byte ESCAPED_ZERO = (byte) 0xFF;
    private static final byte END = 1;
    private static final int END_BYTES = 2;
    private static final int ORDINAL_BYTES = Integer.BYTES;

    private RowLayout() {}

    /** Encodes a number as a row's value, in as few bytes as it needs. */
    public static Bytes varint(int number) {
        byte[] to = new byte[Varints.bytes(number)];
        Varints.write(to, 0, number);
        return Bytes.wrap(to);
    }

    /** Decodes a value of {@link #FORMAT_KEY}. */
    public static int format(Bytes value) {
        return new RowReader(value, "the format row").intVarint();
    }

    /** Encodes a number as a row's value, in eight bytes. */
    public static Bytes eightBytes(long number) {
        return new RowWriter(Long.BYTES).fixedLong(number).done();
    }

    /** Reads a metadata row that {@link #eightBytes} encoded; 0 if there is no such row. */
    public static long number(Store store, Bytes key) {
        return store.meta(key).map(row -> BigEndian.getLong(row, 0)).orElse(0L);
    }

    /**
     * The key that consists of just this letter. All metadata keys that start with the letter sort
     * between {@code prefix(letter)} and {@code prefix(letter + 1)}.
     */
    public static Bytes prefix(int letter) {
        return Bytes.wrap(new byte[] {(byte) letter});
    }

    /** The store's epoch, a number that rises at each restore or disaster failover; initially 0. */
    public static long epoch(Store store) {
        return store.meta(EPOCH_KEY)
                .map(row -> RowReader.decode(row, "the epoch row", RowReader::fixedLong))
                .orElse(0L);
    }

    /** The value of {@link #APPLIED_KEY}: the last applied entry, and the revision after it. */
    public record Applied(LogId id, long revision) {

        public static final Applied NOTHING = new Applied(LogId.NONE, 0);

        public static Applied of(Store store) {
            return store.meta(APPLIED_KEY).map(Applied::decode).orElse(NOTHING);
        }

        public void write(StoreBatch batch) {
            batch.put(ColumnFamily.META, APPLIED_KEY, encode());
        }

        public Bytes encode() {
            var to = new RowWriter(3 * Long.BYTES);
            return to.fixedLong(id.term()).fixedLong(id.index()).fixedLong(revision).done();
        }

        public static Applied decode(Bytes value) {
            RowReader from = new RowReader(value, "the applied row");
            var applied =
                    new Applied(new LogId(from.fixedLong(), from.fixedLong()), from.fixedLong());
            from.end();
            return applied;
        }
    }

    /** Encodes a map as a row's value, in key order. Each key and each value takes eight bytes. */
    public static Bytes longMap(NavigableMap<Long, Long> map) {
        var to = new RowWriter(map.size() * 2 * Long.BYTES);
        map.forEach((key, value) -> to.fixedLong(key).fixedLong(value));
        return to.done();
    }

    public static NavigableMap<Long, Long> longMap(Bytes row) {
        NavigableMap<Long, Long> map = new TreeMap<>();
        for (int at = 0; at < row.size(); at += 2 * Long.BYTES) {
            map.put(BigEndian.getLong(row, at), BigEndian.getLong(row, at + Long.BYTES));
        }
        return map;
    }

    /** Encodes a client's key as the row key of its current version. */
    public static Bytes latest(int keyspace, Bytes key) {
        byte[] from = key.array();
        int first = key.arrayOffset();
        int last = first + key.size();
        int zeros = 0;
        for (int i = first; i < last; i++) {
            if (from[i] == ZERO) zeros++;
        }
        int head = keyspaceBytes(keyspace);
        byte[] to = new byte[head + key.size() + zeros + END_BYTES];
        writeKeyspace(to, keyspace);
        if (zeros == 0) {
            key.copyTo(to, head);
        } else {
            int at = head;
            for (int i = first; i < last; i++) {
                to[at++] = from[i];
                if (from[i] == ZERO) to[at++] = ESCAPED_ZERO;
            }
        }
        to[to.length - 1] = END;
        return Bytes.wrap(to);
    }

    /**
     * Builds the history index key of an old version: the row key of the current version, followed
     * by the revision that overwrote or deleted the old one.
     */
    public static Bytes historyKeyOf(Bytes latest, long supersedingRevision) {
        int size = latest.size();
        byte[] to = new byte[size + Long.BYTES];
        latest.copyTo(to, 0);
        BigEndian.putLong(to, size, supersedingRevision);
        return Bytes.wrap(to);
    }

    /** Converts the history index key of an old version to the row key of the current version. */
    public static Bytes latestOf(Bytes history) {
        return history.slice(0, history.size() - Long.BYTES);
    }

    /** The revision that overwrote or deleted a version, from the version's index key. */
    public static long supersedingRevision(Bytes history) {
        return BigEndian.getLong(history, history.size() - Long.BYTES);
    }

    /** Encodes a change's row key in CHANGES, the column family that logs all changes. */
    public static Bytes change(ChangeId change) {
        byte[] to = new byte[Long.BYTES + ORDINAL_BYTES];
        BigEndian.putLong(to, 0, change.revision());
        BigEndian.putInt(to, Long.BYTES, change.ordinal());
        return Bytes.wrap(to);
    }

    /** Decodes a row key of CHANGES, the column family that logs all changes. */
    public static ChangeId changeId(Bytes key) {
        return new ChangeId(
                BigEndian.getLong(key, 0),
                BigEndian.getInt(key.array(), key.arrayOffset() + Long.BYTES));
    }

    /** Given the value of a change log row, returns the row key of the key that was changed. */
    public static Bytes changedKey(Bytes change) {
        return change.slice(0, keyEnd(change));
    }

    /** Extracts the overwritten or deleted version from a change log row; empty if it has none. */
    public static Bytes supersededVersion(Bytes change) {
        return change.slice(keyEnd(change), change.size());
    }

    private static int keyEnd(Bytes change) {
        for (int i = 1; i < change.size(); i++) {
            if (change.at(i) == END && change.at(i - 1) == ZERO && i > keyspaceEnd(change)) {
                return i + 1;
            }
        }
        throw new InvariantViolation("a change has a key without an end: " + change);
    }

    /** Encodes a change's position within its revision, as a value of the HISTORY column family. */
    public static Bytes ordinal(int ordinal) {
        return ordinal == 0 ? Bytes.EMPTY : varint(ordinal);
    }

    /** The id of the change that superseded an old version, from that version's HISTORY row. */
    public static ChangeId changeOf(Bytes history, Bytes value) {
        int ordinal =
                value.isEmpty() ? 0 : new RowReader(value, "a row of the history").intVarint();
        return new ChangeId(supersedingRevision(history), ordinal);
    }

    /**
     * The row key at which a range of keys begins. It is the same in the column family of current
     * versions and in the index of old versions.
     */
    public static Bytes begin(int keyspace, Bytes start) {
        return latest(keyspace, start);
    }

    /** The exclusive end row key of a range. An empty end means the end of the keyspace. */
    public static Bytes end(int keyspace, Bytes endOrEmpty) {
        if (!endOrEmpty.isEmpty()) return latest(keyspace, endOrEmpty);
        byte[] to = new byte[keyspaceBytes(keyspace + 1)];
        writeKeyspace(to, keyspace + 1);
        return Bytes.wrap(to);
    }

    /** Decodes the client's key from the row key of its current version. */
    public static Bytes key(Bytes latest) {
        Bytes escaped = latest.slice(keyspaceEnd(latest), latest.size() - END_BYTES);
        int size = keyBytes(latest);
        if (size == escaped.size()) return escaped;
        byte[] key = new byte[size];
        int from = 0;
        for (int i = 0; i < size; i++) {
            key[i] = escaped.at(from++);
            if (key[i] == ZERO) from++;
        }
        return Bytes.wrap(key);
    }

    /** The length of a client's key, given its encoded form in the LATEST column family. */
    public static int keyBytes(Bytes latest) {
        int from = keyspaceEnd(latest);
        int to = latest.size() - END_BYTES;
        int bytes = to - from;
        for (int i = from; i < to; i++) {
            if (latest.at(i) == ZERO) bytes--;
        }
        return bytes;
    }

    /** The keyspace of a key, from the row key of its current version. */
    public static int keyspace(Bytes latest) {
        int first = latest.at(0) & 0xFF;
        return first > KEYSPACE_OF_ONE_BYTE_MAX
                ? BigEndian.getInt(latest.array(), latest.arrayOffset() + 1)
                : first;
    }

    private static int keyspaceEnd(Bytes latest) {
        return (latest.at(0) & 0xFF) > KEYSPACE_OF_ONE_BYTE_MAX ? 1 + Integer.BYTES : 1;
    }

    private static int keyspaceBytes(int keyspace) {
        return Integer.compareUnsigned(keyspace, KEYSPACE_OF_ONE_BYTE_MAX) <= 0
                ? 1
                : 1 + Integer.BYTES;
    }

    private static void writeKeyspace(byte[] to, int keyspace) {
        if (keyspaceBytes(keyspace) == 1) {
            to[0] = (byte) keyspace;
        } else {
            to[0] = KEYSPACE_OF_FOUR_BYTES;
            BigEndian.putInt(to, 1, keyspace);
        }
    }
}
