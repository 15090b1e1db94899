package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.Varints;

/**
 * One version of a key, encoded as a row's value: {@code flags, mod revision, (ordinal), mod
 * revision minus create revision, version, (lease), value}. The flags are one byte, and say which
 * of the fields in parentheses exist. The numbers are {@link Varints}. The same bytes are stored in
 * column family LATEST while the version is current, and in CHANGES once it is superseded.
 *
 * @param head everything except the value; or the whole row, with an empty tail
 * @param tail the value
 */
public record VersionRow(Bytes head, Bytes tail) {

    private static final int LEASE = 1;

    /** Flag: the row has the change's position within its revision. Not set for position 0. */
    private static final int ORDINAL = 2;

    /** A flag: the version was superseded by a delete. */
    private static final int DELETED = 4;

    private static final int KNOWN_FLAGS = LEASE | ORDINAL | DELETED;

    /** A version's metadata: all fields except the value. */
    public record Head(
            ChangeId change, long createRevision, long version, long lease, boolean deleted) {

        Version with(Bytes value) {
            return new Version(value, change.revision(), createRevision, version, lease);
        }
    }

    /** The row of a put that creates a key. */
    public static VersionRow created(ChangeId change, Bytes value, long lease) {
        return new VersionRow(head(change, change.revision(), 1, lease), value);
    }

    /** The row that a put writes for an existing key, whose current metadata is {@code before}. */
    public static VersionRow after(Head before, ChangeId change, Bytes value, long lease) {
        return new VersionRow(
                head(change, before.createRevision(), before.version() + 1, lease), value);
    }

    /** Wraps a stored row without splitting it into metadata and value. */
    public static VersionRow whole(Bytes row) {
        return new VersionRow(row, Bytes.EMPTY);
    }

    public VersionRow deleted() {
        byte[] marked = head.toArray();
        marked[0] |= DELETED;
        return new VersionRow(Bytes.wrap(marked), tail);
    }

    public int size() {
        return head.size() + tail.size();
    }

    public int valueBytes() {
        RowReader reader = reader(head);
        head(reader);
        return reader.rest().size() + tail.size();
    }

    /** Decodes the metadata, without the value. */
    public Head readHead() {
        return head(reader(head));
    }

    /** Decodes the metadata, without the value. */
    public static Head headOf(Bytes row) {
        return head(reader(row));
    }

    /** The version that a row holds; its value shares the row's array. */
    public static Version decode(Bytes row) {
        RowReader reader = reader(row);
        Head head = head(reader);
        return head.with(reader.rest());
    }

    /** The version; its value shares the row's arrays. */
    public Version version() {
        RowReader reader = reader(head);
        Head fields = head(reader);
        Bytes rest = reader.rest();
        return fields.with(rest.isEmpty() ? tail : rest);
    }

    private static Head head(RowReader reader) {
        int flags = reader.unsignedByte();
        if ((flags & ~KNOWN_FLAGS) != 0) throw reader.malformed("has the unknown flags " + flags);
        long modRevision = reader.varint();
        int ordinal = (flags & ORDINAL) == 0 ? 0 : reader.intVarint();
        long createRevision = modRevision - reader.varint();
        long version = reader.varint();
        long lease = (flags & LEASE) == 0 ? 0 : reader.varint();
        var change = new ChangeId(modRevision, ordinal);
        return new Head(change, createRevision, version, lease, (flags & DELETED) != 0);
    }

    private static RowReader reader(Bytes row) {
        return new RowReader(row, "a version");
    }

    private static Bytes head(ChangeId change, long createRevision, long version, long lease) {
        long age = change.revision() - createRevision;
        int length =
                1
                        + Varints.bytes(change.revision())
                        + (change.ordinal() == 0 ? 0 : Varints.bytes(change.ordinal()))
                        + Varints.bytes(age)
                        + Varints.bytes(version)
                        + (lease == 0 ? 0 : Varints.bytes(lease));
        byte[] to = new byte[length];
        to[0] = (byte) ((lease == 0 ? 0 : LEASE) | (change.ordinal() == 0 ? 0 : ORDINAL));
        int at = Varints.write(to, 1, change.revision());
        if (change.ordinal() != 0) at = Varints.write(to, at, change.ordinal());
        at = Varints.write(to, at, age);
        at = Varints.write(to, at, version);
        if (lease != 0) Varints.write(to, at, lease);
        return Bytes.wrap(to);
    }
}
