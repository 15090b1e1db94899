package io.quorate.core.store;

import io.quorate.core.Bytes;
import io.quorate.core.InvariantViolation;
import io.quorate.core.NodeId;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads an encoded row or command from front to back. If the input ends too early or is not in
 * canonical form, this system cannot have written it, and the reader throws an {@link
 * InvariantViolation}.
 */
public final class RowReader {

    private final Bytes row;
    private final String what;
    private boolean isTrusted = true;
    private int at;

    public RowReader(Bytes row, String what) {
        this.row = row;
        this.what = what;
    }

    /** Decodes a whole row, and checks that no bytes are left. {@code what} names it in errors. */
    public static <T> T decode(Bytes row, String what, Function<RowReader, T> decoder) {
        var from = new RowReader(row, what);
        T value = decoder.apply(from);
        from.end();
        return value;
    }

    /**
     * Decodes bytes that may be anything, such as those from the network.
     *
     * @param decoder may throw an {@link IllegalArgumentException}
     * @return empty unless the bytes are exactly one well-formed value
     */
    public static <T> Optional<T> untrusted(Bytes bytes, Function<RowReader, T> decoder) {
        var from = new RowReader(bytes, "the input");
        from.isTrusted = false;
        try {
            T value = decoder.apply(from);
            from.end();
            return Optional.of(value);
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    public int unsignedByte() {
        requireBytes(1);
        return row.at(at++) & 0xFF;
    }

    /** The next varint (see {@link Varints}), which is never negative in rows. */
    public long varint() {
        long number = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            int next = unsignedByte();
            number |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                if (next == 0 && shift > 0) throw malformed("has a number with empty bytes");
                return number;
            }
        }
        throw malformed("has a number over 63 bits");
    }

    /** Reads the next varint, which must fit an int. */
    public int intVarint() {
        long number = varint();
        if (number > Integer.MAX_VALUE) throw malformed("has a number over 31 bits: " + number);
        return (int) number;
    }

    /** The next two bytes as an unsigned number, the highest byte first. */
    public int fixedShort() {
        return (unsignedByte() << Byte.SIZE) | unsignedByte();
    }

    /** The next eight bytes as a number, the highest byte first. */
    public long fixedLong() {
        requireBytes(Long.BYTES);
        long number = BigEndian.getLong(row, at);
        at += Long.BYTES;
        return number;
    }

    /** The next bytes, sharing the row's array. */
    public Bytes take(int count) {
        requireBytes(count);
        at += count;
        return row.slice(at - count, at);
    }

    /** Reads the next length-prefixed bytes. The result shares the row's array. */
    public Bytes sized() {
        return take(intVarint());
    }

    /** The next length-prefixed UTF-8 string. */
    public String text() {
        return new String(sized().toArray(), StandardCharsets.UTF_8);
    }

    public boolean flag() {
        int flag = unsignedByte();
        if (flag > 1) throw malformed("has the flag " + flag);
        return flag == 1;
    }

    public NodeId node() {
        String name = text();
        if (!NodeId.isValidInGroup(name)) throw malformed("names the node '" + name + "'");
        return new NodeId(name);
    }

    /** The next enum constant, which is stored as its position in the given array. */
    public <T> T choice(T[] constants) {
        return choice(constants, "constant");
    }

    /** Like {@link #choice(Object[])}. {@code noun} names the enum in the error message. */
    public <T> T choice(T[] constants, String noun) {
        int position = unsignedByte();
        if (position < constants.length) return constants[position];
        throw malformed("has the unknown " + noun + " " + position);
    }

    /** The next list, of any size. Only for trusted input, whose writer has checked the size. */
    public <T> List<T> list(Supplier<T> element) {
        return list(Integer.MAX_VALUE, element);
    }

    /** The next list: its size, at most {@code sizeMax}, and then each element. */
    public <T> List<T> list(int sizeMax, Supplier<T> element) {
        int size = intVarint();
        if (size > sizeMax) throw malformed("has a list of " + size);
        List<T> elements = new ArrayList<>();
        while (elements.size() < size) elements.add(element.get());
        return elements;
    }

    /** The next map: the number of entries, and then each key and its value. */
    public <K extends Comparable<K>, V> SortedMap<K, V> map(Supplier<K> key, Supplier<V> value) {
        var map = new TreeMap<K, V>();
        for (int left = intVarint(); left > 0; left--) map.put(key.get(), value.get());
        return map;
    }

    /** Reads an optional value, which is encoded as a list of zero or one elements. */
    public <T> Optional<T> optional(Supplier<T> element) {
        return list(1, element).stream().findFirst();
    }

    /** All bytes that are left, sharing the row's array. */
    public Bytes rest() {
        return take(row.size() - at);
    }

    /** How many bytes were read so far. */
    public int position() {
        return at;
    }

    public boolean isAtEnd() {
        return at == row.size();
    }

    /** Fails if any bytes are left to read. */
    public void end() {
        if (at != row.size()) throw malformed("has " + (row.size() - at) + " bytes too many");
    }

    public InvariantViolation malformed(String how) {
        if (!isTrusted) throw new IllegalArgumentException(what + " " + how);
        return new InvariantViolation(what + " " + how + ", at byte " + at + " of " + row);
    }

    private void requireBytes(int count) {
        if (count > row.size() - at) throw malformed("ends " + count + " bytes too early");
    }
}
