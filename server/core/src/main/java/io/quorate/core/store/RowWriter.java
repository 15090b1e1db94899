package io.quorate.core.store;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Writes an encoded row or command from front to back; {@link RowReader} reads it. */
public final class RowWriter {

    private byte[] to;
    private int at;

    public RowWriter(int expectedBytes) {
        this.to = new byte[expectedBytes];
    }

    public RowWriter unsignedByte(int value) {
        reserve(1);
        to[at++] = (byte) value;
        return this;
    }

    /** Writes a non-negative number as a varint (see {@link Varints}). */
    public RowWriter varint(long number) {
        reserve(Varints.BYTES_MAX);
        at = Varints.write(to, at, number);
        return this;
    }

    /** Writes bytes with a length prefix. */
    public RowWriter sized(Bytes bytes) {
        return varint(bytes.size()).raw(bytes);
    }

    /** Writes a number as two big-endian bytes. */
    public RowWriter fixedShort(int number) {
        return unsignedByte(number >> Byte.SIZE).unsignedByte(number);
    }

    /** Writes a number as eight big-endian bytes. */
    public RowWriter fixedLong(long number) {
        reserve(Long.BYTES);
        BigEndian.putLong(to, at, number);
        at += Long.BYTES;
        return this;
    }

    /** Writes bytes without a length prefix. */
    public RowWriter raw(Bytes bytes) {
        reserve(bytes.size());
        bytes.copyTo(to, at);
        at += bytes.size();
        return this;
    }

    /** Writes a text in UTF-8, with a length prefix. */
    public RowWriter text(String text) {
        return sized(Bytes.utf8(text));
    }

    public RowWriter flag(boolean isSet) {
        return unsignedByte(isSet ? 1 : 0);
    }

    public RowWriter node(NodeId id) {
        return text(id.name());
    }

    /** Writes an enum's ordinal, so new constants may only be added at the end of the enum. */
    @SuppressWarnings("EnumOrdinal")
    public RowWriter choice(Enum<?> constant) {
        return unsignedByte(constant.ordinal());
    }

    /** Writes the number of elements, and then what {@code element} writes for each. */
    public <T> RowWriter list(Collection<T> elements, Consumer<T> element) {
        varint(elements.size());
        elements.forEach(element);
        return this;
    }

    /** Writes the number of entries, and then what {@code entry} writes for each. */
    public <K, V> void map(SortedMap<K, V> map, BiConsumer<K, V> entry) {
        varint(map.size());
        map.forEach(entry);
    }

    /** Writes an optional value, encoded as a list of zero or one elements. */
    public <T> RowWriter optional(Optional<T> value, Consumer<T> element) {
        return list(value.map(List::of).orElse(List.of()), element);
    }

    /** Empties the writer and reuses its array. What {@link #done} has returned is overwritten. */
    public void clear() {
        at = 0;
    }

    /** The bytes written so far, in the writer's own array. */
    public Bytes done() {
        return Bytes.wrap(to, 0, at);
    }

    private void reserve(int bytes) {
        if (to.length - at < bytes) to = Arrays.copyOf(to, Math.max(at + bytes, 2 * to.length));
    }
}
