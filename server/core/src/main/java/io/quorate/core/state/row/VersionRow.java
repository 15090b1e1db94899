package io.quorate.core.state.row;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.command.Digest;
import io.quorate.core.command.Version;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowSource;
import io.quorate.core.store.RowWriter;
import io.quorate.core.store.Varints;

import java.util.Optional;

/**
 * One version of a key, encoded as a row's value: {@code flags, mod revision, (ordinal), mod
 * revision minus create revision, version, (lease), value}. The flags are one byte, and say which
 * of the fields in parentheses exist. The numbers are {@link Varints}. The same bytes are stored in
 * column family LATEST while the version is current, and in CHANGES once it is superseded.
 *
 * <p>The row of a large value is a <em>stub</em>. In place of the value it has the value's length,
 * and the hash of the row that it stands for. The value is stored once, in column family VALUES,
 * under the id of the change that wrote it. In memory, the value may follow its stub.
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

    private static final int STUB = 8;

    private static final int KNOWN_FLAGS = LEASE | ORDINAL | DELETED | STUB;

    /**
     * The fields of a stub after its metadata.
     *
     * @param begin the offset of these fields in the row
     * @param end the offset after them
     */
    private record Stub(int begin, int valueBytes, Digest hash, int end) {}

    /** A version's metadata: all fields except the value. */
    public record Head(
            ChangeId change, long createRevision, long version, long lease, boolean deleted) {

        public Version with(Bytes value) {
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

    /** The row of a version that was copied from elsewhere, as the first change of its revision. */
    public static VersionRow of(Version copied) {
        ChangeId change = ChangeId.first(copied.modRevision());
        return new VersionRow(
                head(change, copied.createRevision(), copied.version(), copied.lease()),
                copied.value());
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

    public boolean isStub() {
        return (head.at(0) & STUB) != 0;
    }

    /** Whether a stored row is a well-formed stub. The row may be corrupt. */
    public static boolean isStub(Bytes row) {
        return !row.isEmpty()
                && whole(row).isStub()
                && RowReader.untrusted(row, VersionRow::stub).isPresent();
    }

    /** Turns a new row into a stub that is followed by the value. The hash is this row's. */
    public VersionRow asStub(Digest hash) {
        var to = new RowWriter(head.size() + Varints.BYTES_MAX + Digest.BYTES);
        to.unsignedByte(head.at(0) | STUB).raw(head.slice(1, head.size()));
        to.varint(tail.size()).fixedLong(hash.high()).fixedLong(hash.low());
        return new VersionRow(to.done(), tail);
    }

    /** The row that this stub stands for, given its value. */
    public VersionRow asPlain(Bytes value) {
        byte[] plain = head.slice(0, stub().begin()).toArray();
        plain[0] &= ~STUB;
        return new VersionRow(Bytes.wrap(plain), value);
    }

    /** The hash that a stub records. */
    public Digest hash() {
        return stub().hash();
    }

    /** The key of a stub's value in column family VALUES. */
    public Bytes valueKey() {
        return RowLayout.change(readHead().change());
    }

    /** The row as LATEST and CHANGES store it: a stub without its value. */
    public VersionRow stored() {
        return isStub() ? whole(head.slice(0, stub().end())) : this;
    }

    /**
     * The size of the row with its value inline. It is the same on all replicas, whichever of them
     * store a stub, so limits may depend on it.
     */
    public int size() {
        return isStub() ? stub().begin() + valueBytes() : head.size() + tail.size();
    }

    public int valueBytes() {
        if (isStub()) return stub().valueBytes();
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

    /** The version, whose value may share the row's arrays. Reads a stub's value if it has to. */
    public Version version(RowSource store) {
        Version version = versionInMemory();
        if (!isStub() || version.value().size() == valueBytes()) return version;
        Optional<Bytes> value = store.get(ColumnFamily.VALUES, valueKey());
        InvariantViolation.require(
                value.isPresent() && value.get().size() == valueBytes(),
                "the store lacks the value of %s",
                readHead().change());
        return readHead().with(value.get());
    }

    /** The version without reading the store. Its value is empty if only the store has it. */
    public Version versionInMemory() {
        RowReader reader = reader(head);
        Head fields = head(reader);
        Bytes rest = isStub() ? head.slice(stub().end(), head.size()) : reader.rest();
        return fields.with(rest.isEmpty() ? tail : rest);
    }

    private Stub stub() {
        return stub(reader(head));
    }

    private static Stub stub(RowReader from) {
        head(from);
        int begin = from.position();
        int valueBytes = from.intVarint();
        var hash = new Digest(from.fixedLong(), from.fixedLong());
        return new Stub(begin, valueBytes, hash, from.position());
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
