package io.quorate.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** An immutable string of bytes, a key or a value, ordered as unsigned bytes. */
public final class Bytes implements Comparable<Bytes> {

    /** The empty string of bytes. */
    public static final Bytes EMPTY = new Bytes(ByteString.EMPTY);

    private final ByteString bytes;

    private Bytes(ByteString bytes) {
        this.bytes = bytes;
    }

    /** A copy of an array. */
    public static Bytes copyOf(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(ByteString.copyFrom(array));
    }

    /** Wraps an array without copying it. The caller must not change it afterwards. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(UnsafeByteOperations.unsafeWrap(array));
    }

    /** The UTF-8 form of a text. */
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static Bytes of(ByteString bytes) {
        return bytes.isEmpty() ? EMPTY : new Bytes(bytes);
    }

    ByteString byteString() {
        return bytes;
    }

    /** These bytes followed by {@code others}. */
    Bytes concat(Bytes others) {
        return of(bytes.concat(others.bytes));
    }

    /** The length in bytes. */
    public int size() {
        return bytes.size();
    }

    /** Whether the length is zero. */
    public boolean isEmpty() {
        return bytes.isEmpty();
    }

    /** A copy of the bytes. */
    public byte[] toArray() {
        return bytes.toByteArray();
    }

    /** The text, if the bytes are valid UTF-8. */
    public Optional<String> text() {
        return bytes.isValidUtf8() ? Optional.of(bytes.toStringUtf8()) : Optional.empty();
    }

    /**
     * The least key that is greater than every key with these bytes as prefix. Returns {@link
     * #EMPTY} if there is no such key; a range with an empty end has no upper bound.
     */
    public Bytes prefixEnd() {
        byte[] array = toArray();
        for (int i = array.length - 1; i >= 0; i--) {
            if (array[i] == (byte) 0xFF) continue;
            array[i]++;
            return wrap(Arrays.copyOf(array, i + 1));
        }
        return EMPTY;
    }

    @Override
    public int compareTo(Bytes other) {
        return ByteString.unsignedLexicographicalComparator().compare(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && bytes.equals(that.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    /** The bytes in hexadecimal, for messages; long strings are cut. */
    @Override
    public String toString() {
        int shown = Math.min(size(), 32);
        String hex = HexFormat.of().formatHex(bytes.substring(0, shown).toByteArray());
        return shown == size() ? hex : hex + "...(" + size() + " bytes)";
    }
}
