package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.engine.LogId;
import io.quorate.core.store.BigEndian;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;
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
 *       of its write ({@code ClientRows})
 *   <li>{@code 'l', lease} and {@code 'k', lease, keyspace, key}: a lease, and each attached key
 *       ({@code LeaseRows})
 *   <li>{@code 'p'} and {@code 'p' 'm'}: the revision before which the history is compacted, if it
 *       is, and the revisions at some times of the log ({@code CompactionTable})
 *   <li>{@code 'p' 'j'}: the skipped revisions ({@code RevisionJumps})
 *   <li>{@code 's', keyspace} and {@code 's'}: a keyspace, and the highest number of one ({@code
 *       KeyspaceRows})
 *   <li>{@code 'g'}: the directory, once a keyspace lives outside group 1 ({@code DirectoryTable})
 *   <li>{@code 'g' 'i'}: where the ids of a group other than 1 begin ({@code InitialState})
 *   <li>{@code 'g' 'p'}: the last promotion of a standby site ({@code LastPromotion})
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
     * The newest store format, that of {@link ClusterVersion} 9. A store with a higher one was
     * written by a newer release.
     */
    public static final int FORMAT = 11;

    /** The store format until the cluster version is raised. Older releases can open it. */
    public static final int FORMAT_OF_VERSION_1 = 3;

    /** The row of {@link ColumnFamily#META} that holds the format, as one number. */
    public static final Bytes FORMAT_KEY = Bytes.utf8("f");

    public static final Bytes APPLIED_KEY = Bytes.utf8("a");

    /**
     * The row of {@link ColumnFamily#META} with the group's members, as the last entry set them.
     */
    public static final Bytes MEMBERS_KEY = Bytes.utf8("m");

    /** The row of {@link ColumnFamily#META} with the epoch, as eight bytes. */
    public static final Bytes EPOCH_KEY = Bytes.utf8("e");

    /**
     * The row of {@link ColumnFamily#META} with the log time (the replicated clock), as eight
     * bytes.
     */
    public static final Bytes TIME_KEY = Bytes.utf8("t");

    /** The row of {@link ColumnFamily#META} with the revision before which history is compacted. */
    public static final Bytes COMPACTED_KEY = Bytes.utf8("p");

    /**
     * The row of {@link ColumnFamily#META} with the time marks, which pair a time of the replicated
     * clock with the newest revision at that time.
     */
    public static final Bytes MARKS_KEY = Bytes.utf8("pm");

    private static final int KEYSPACE_OF_ONE_BYTE_MAX = 0xFE;
    private static final byte KEYSPACE_OF_FOUR_BYTES = (byte) 0xFF;
    private static final byte ZERO = 0;
    private static final byte ESCAPED_ZERO = (byte) 0xFF;
    private static final byte END = 1;
    private static final int END_BYTES = 2;
    private static final int ORDINAL_BYTES = Integer.BYTES;

    private RowLayout() {}

    /** The value of {@link #FORMAT_KEY}. */
    public static Bytes format(int format) {
        byte[] to = new byte[Varints.bytes(format)];
        Varints.write(to, 0, format);
        return Bytes.wrap(to);
    }

    /** Decodes a value of {@link #FORMAT_KEY}. */
    public static int format(Bytes value) {
        return new RowReader(value, "the format row").intVarint();
    }

    /** Encodes a {@link ClusterVersion} as a row's value. */
    public static Bytes version(int version) {
        return format(version);
    }

    /** Decodes a cluster version from a row's value. */
    public static int version(Bytes value) {
        return new RowReader(value, "the version row").intVarint();
    }

    /** The value of {@link #EPOCH_KEY}. */
    public static Bytes epoch(long epoch) {
        return eightBytes(epoch);
    }

    /** The value of {@link #TIME_KEY}. */
    public static Bytes time(long nanos) {
        return eightBytes(nanos);
    }

    /** Decodes a value of {@link #TIME_KEY}. */
    public static long time(Bytes value) {
        RowReader reader = new RowReader(value, "the time row");
        long nanos = reader.fixedLong();
        reader.end();
        return nanos;
    }

    private static Bytes eightBytes(long number) {
        byte[] to = new byte[Long.BYTES];
        BigEndian.putLong(to, 0, number);
        return Bytes.wrap(to);
    }

    /** Decodes a value of {@link #EPOCH_KEY}. */
    public static long epoch(Bytes value) {
        RowReader reader = new RowReader(value, "the epoch row");
        long epoch = reader.fixedLong();
        reader.end();
        return epoch;
    }

    /** The value of {@link #APPLIED_KEY}: the last applied entry, and the revision after it. */
    public record Applied(LogId id, long revision) {

        public static final Applied NOTHING = new Applied(LogId.NONE, 0);

        public Bytes encode() {
            byte[] to = new byte[3 * Long.BYTES];
            BigEndian.putLong(to, 0, id.term());
            BigEndian.putLong(to, Long.BYTES, id.index());
            BigEndian.putLong(to, 2 * Long.BYTES, revision);
            return Bytes.wrap(to);
        }

        public static Applied decode(Bytes value) {
            RowReader reader = new RowReader(value, "the applied row");
            Applied applied =
                    new Applied(
                            new LogId(reader.fixedLong(), reader.fixedLong()), reader.fixedLong());
            reader.end();
            return applied;
        }
    }

    /** The value of {@link #COMPACTED_KEY}. */
    public static Bytes compacted(long revision) {
        return eightBytes(revision);
    }

    /** Decodes a value of {@link #COMPACTED_KEY}. */
    public static long compacted(Bytes value) {
        return BigEndian.getLong(value, 0);
    }

    /** Encodes a log index as a row's value. */
    public static Bytes index(long index) {
        return eightBytes(index);
    }

    /** Decodes a log index from a row's value. */
    public static long index(Bytes value) {
        return BigEndian.getLong(value, 0);
    }

    /** Encodes a map as a row's value: each key and its value in eight bytes, ascending. */
    public static Bytes longMap(NavigableMap<Long, Long> map) {
        var to = new RowWriter(map.size() * 2 * Long.BYTES);
        map.forEach((key, value) -> to.fixedLong(key).fixedLong(value));
        return to.done();
    }

    /** Decodes a map from a row's value. */
    public static NavigableMap<Long, Long> longMap(Bytes row) {
        NavigableMap<Long, Long> map = new TreeMap<>();
        for (int at = 0; at < row.size(); at += 2 * Long.BYTES) {
            map.put(BigEndian.getLong(row, at), BigEndian.getLong(row, at + Long.BYTES));
        }
        return map;
    }

    /** Encodes a client's key as its row key in LATEST, the column family of current versions. */
    public static Bytes latest(int keyspace, Bytes key) {
        return Bytes.wrap(encodeKey(keyspace, key));
    }

    /**
     * Converts a row key of the LATEST column family to one of HISTORY (the index of old versions),
     * by appending the revision that superseded the version.
     */
    public static Bytes historyKeyOf(Bytes latest, long supersedingRevision) {
        int size = latest.size();
        byte[] to = new byte[size + Long.BYTES];
        latest.copyTo(to, 0);
        BigEndian.putLong(to, size, supersedingRevision);
        return Bytes.wrap(to);
    }

    /**
     * Converts a row key of the HISTORY column family (the index of old versions) to that of LATEST
     * (current versions), by dropping the revision.
     */
    public static Bytes latestOf(Bytes history) {
        return history.slice(0, history.size() - Long.BYTES);
    }

    /**
     * The revision at which an old version was overwritten or deleted, from its row key in the
     * HISTORY column family.
     */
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

    /**
     * Extracts the changed key from a value of the change log (column family CHANGES), encoded as a
     * row key of LATEST.
     */
    public static Bytes changedKey(Bytes change) {
        return change.slice(0, keyEnd(change));
    }

    /**
     * Extracts the overwritten or deleted version from a value of the change log (column family
     * CHANGES); empty if there is none.
     */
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
        if (ordinal == 0) return Bytes.EMPTY;
        byte[] to = new byte[Varints.bytes(ordinal)];
        Varints.write(to, 0, ordinal);
        return Bytes.wrap(to);
    }

    /** The change that a row of HISTORY (the index of old versions) points to. */
    public static ChangeId changeOf(Bytes history, Bytes value) {
        int ordinal =
                value.isEmpty() ? 0 : new RowReader(value, "a row of the history").intVarint();
        return new ChangeId(supersedingRevision(history), ordinal);
    }

    /** The first row key of a range, in both LATEST and HISTORY. */
    public static Bytes begin(int keyspace, Bytes start) {
        return latest(keyspace, start);
    }

    /** The first row after a range. An empty end means the end of the keyspace. */
    public static Bytes end(int keyspace, Bytes endOrEmpty) {
        if (!endOrEmpty.isEmpty()) return latest(keyspace, endOrEmpty);
        byte[] to = new byte[keyspaceBytes(keyspace + 1)];
        writeKeyspace(to, keyspace + 1);
        return Bytes.wrap(to);
    }

    /** Decodes the client's key from a row key of LATEST. */
    public static Bytes key(Bytes latest) {
        int from = keyspaceEnd(latest);
        int to = latest.size() - END_BYTES;
        int zeros = 0;
        for (int i = from; i < to; i++) {
            if (latest.at(i) == ZERO) zeros++;
        }
        return zeros == 0 ? latest.slice(from, to) : unescape(latest.slice(from, to), zeros);
    }

    /** The length of the client's key within a row key of LATEST. */
    public static int keyBytes(Bytes latest) {
        int from = keyspaceEnd(latest);
        int to = latest.size() - END_BYTES;
        int bytes = to - from;
        for (int i = from; i < to; i++) {
            if (latest.at(i) == ZERO) bytes--;
        }
        return bytes;
    }

    /** The keyspace of a row in LATEST. */
    public static int keyspace(Bytes latest) {
        int first = latest.at(0) & 0xFF;
        return first > KEYSPACE_OF_ONE_BYTE_MAX
                ? BigEndian.getInt(latest.array(), latest.arrayOffset() + 1)
                : first;
    }

    private static int keyspaceEnd(Bytes latest) {
        return (latest.at(0) & 0xFF) > KEYSPACE_OF_ONE_BYTE_MAX ? 1 + Integer.BYTES : 1;
    }

    private static Bytes unescape(Bytes escaped, int zeros) {
        byte[] key = new byte[escaped.size() - zeros];
        int from = 0;
        for (int i = 0; i < key.length; i++) {
            key[i] = escaped.at(from++);
            if (key[i] == ZERO) from++;
        }
        return Bytes.wrap(key);
    }

    private static byte[] encodeKey(int keyspace, Bytes key) {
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
        return to;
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
